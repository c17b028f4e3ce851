import { describe, expect, test } from '@jest/globals'
import { Ajv } from 'ajv'
import fc from 'fast-check'
import { codecOf, faultOf, json, runs, valueOf } from '../support.ts'
import { schemas, values } from './arbitrary.ts'

const order = codecOf(
  json({ properties: { id: { type: 'integer' }, state: { enum: ['new', 'paid'] } }, additionalProperties: false })
)

describe('JSON Schema payloads', () => {
  test('preserve number precision', () => {
    expect(valueOf(order.decode(valueOf(order.encode('{ "id": 9007199254740993 }'))))).toBe('{"id":9007199254740993}')
  })

  test.each([
    ['{"id":"1"}', 'The value at /id must be integer.'],
    ['{"state":1}', 'The value at /state must be one of "new", "paid".'],
    ['{"key":1}', 'The value must not have the property "key".']
  ])('the value %s is rejected with an explanation', (text, message) => {
    expect(faultOf(order.encode(text))).toEqual({ kind: 'payload', message })
  })

  test('keywords next to $ref are validated only in draft 2019-09 and later', () => {
    const fits = ($schema: string) => codecOf(json({ $schema, $ref: '#/a', a: {}, maximum: 0 })).encode('1').ok
    expect(fits('http://json-schema.org/draft-07/schema#')).toBe(true)
    expect(fits('https://json-schema.org/draft/2019-09/schema')).toBe(false)
  })

  test('a schema accepts the same values after conversion to draft 2020-12', () => {
    const ajv = new Ajv({ strict: false, validateSchema: false })
    fc.assert(
      fc.property(schemas(), (schema) => {
        const [codec, fits] = [codecOf(json(schema)), ajv.compile(schema as object)]
        expect(values.filter((value) => codec.encode(JSON.stringify(value)).ok !== fits(value))).toEqual([])
      }),
      runs(15)
    )
  })
})
