import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { avro, codecOf, faultOf, record, runs, standard, valueOf } from '../support.ts'
import { avscType, samples } from './arbitrary.ts'

const order = codecOf(
  avro(
    record([
      { name: 'id', type: 'long' },
      { name: 'tags', type: ['null', { type: 'array', items: 'string' }], default: null }
    ])
  )
)
const decode = (schema: unknown, hex: string) => codecOf(avro(schema)).decode({ bytes: Buffer.from(hex, 'hex') })

describe('Avro payloads', () => {
  test('are encoded to the same bytes that avsc produces', () => {
    fc.assert(
      fc.property(samples(), ({ schema, value }) => {
        const [codec, type, text] = [codecOf(avro(JSON.stringify(schema))), avscType(schema), JSON.stringify(value)]
        const bytes = type.toBuffer(type.fromString(text))
        expect(Buffer.from(valueOf(codec.encode(text, standard)).bytes)).toEqual(bytes)
        expect(valueOf(codec.decode({ bytes }, standard))).toBe(text)
      }),
      runs(100)
    )
  })

  test.each([
    ['"long"', '9223372036854775807'],
    ['"long"', '-9223372036854775808'],
    ['"float"', '0.1'],
    ['"double"', '"NaN"'],
    ['{"type":"map","values":"int"}', '{"2":0,"1":0,"__proto__":0}']
  ])('schema %s round-trips %s', (schema, text) => {
    const codec = codecOf(avro(schema))
    expect(valueOf(codec.decode(valueOf(codec.encode(text))))).toBe(text)
  })

  test('may contain unwrapped unions and may omit fields that have defaults', () => {
    const payload = valueOf(order.encode('{"tags":["a"],"id":1}'))
    expect(valueOf(order.decode(payload, standard))).toBe('{"id":1,"tags":{"array":["a"]}}')
    expect(valueOf(order.decode(payload))).toBe('{"id":1,"tags":["a"]}')
    expect(valueOf(order.decode(valueOf(order.encode('{"id":1}'))))).toBe('{"id":1,"tags":null}')
  })

  test.each([
    ['{}', 'The value at /id is missing and has no default.'],
    ['{"id":9223372036854775808}', 'The value at /id must be of type long, but is 9223372036854775808.'],
    ['{"id":1,"tags":["a",2]}', 'The value at /tags/1 must be of type string, but is 2.'],
    ['{"id":1,"tag":[]}', 'The value at /tag is not a field of Order, which has id, tags.']
  ])('the value %s is rejected with an explanation', (text, message) => {
    expect(faultOf(order.encode(text))).toEqual({ kind: 'payload', message })
  })

  test('can contain blocks with a size prefix', () => {
    expect(valueOf(decode({ type: 'array', items: 'int' }, '03040204020600'))).toBe('[1,2,3]')
  })

  test.each<[string, unknown, string]>([
    ['shorter than its schema', '"string"', '0861'],
    ['longer than its schema', '"int"', '0000'],
    ['longer than 64 bits', '"long"', 'ff'.repeat(11)],
    ['index 2', ['null', 'int'], '04'],
    ['larger than 16 MiB', { type: 'array', items: 'null' }, 'feffffffff0f00'],
    ['nested deeper', record([{ name: 'a', type: 'Order' }]), '']
  ])('are rejected with the error "%s"', (reason, schema, hex) => {
    expect(faultOf(decode(schema, hex)).message).toContain(reason)
  })
})
