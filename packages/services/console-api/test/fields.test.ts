import { expect, test } from '@jest/globals'
import { Fields } from '../src/fields.ts'

const withField = (value: unknown): Fields => new Fields({ field: value }, 'The body')

test.each([[undefined], [null], [[]], ['text']])('%j is no body', (body) => {
  expect(() => new Fields(body, 'The body')).toThrow('The body must be a JSON object.')
})

test('an offset may come as digits, and is never rounded', () => {
  expect(withField('9007199254740991').offset('field')).toBe(Number.MAX_SAFE_INTEGER)
  expect(() => withField('9007199254740993').offset('field')).toThrow('field must be at most 9007199254740991.')
})

test.each(['', '1e3', '0x10', 1.5, -1, true, null])('%j is no offset', (value) => {
  expect(() => withField(value).offset('field')).toThrow('field must be')
})

test('a text must fit a string of the Kafka protocol, in bytes', () => {
  expect(() => withField('ä'.repeat(20_000)).text('field')).toThrow('at most 32767 bytes')
})

test('what is absent is false or empty, and what has another type is refused', () => {
  const absent = withField(null)
  expect([absent.has('field'), absent.flag('field'), absent.objects('field'), absent.anyText('field')]).toEqual([
    false,
    false,
    [],
    ''
  ])
  expect(() => withField('true').flag('field')).toThrow('true or false')
  expect(() => withField([1]).objects('field')).toThrow('Each item of field must be a JSON object.')
  expect(() => withField('c').oneOf('field', ['a', 'b'])).toThrow('one of a, b')
})
