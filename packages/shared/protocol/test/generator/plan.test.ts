import { describe, expect, test } from '@jest/globals'
import { emitFile } from '../../src/generator/file.ts'
import { planMessage } from '../../src/generator/plan.ts'
import { api, array, data, int32, string, struct } from '../../src/schema/schema.ts'

describe('message planning', () => {
  test('if a request and its response have structs with the same name, each struct is prefixed with its message name', () => {
    const schema = api({
      key: 1,
      name: 'Thing',
      versions: '0-1',
      flexible: 'none',
      request: [array('items', '0+', struct('Item', [int32('a', '0+')]))],
      response: [array('items', '0+', struct('Item', [int32('b', '0+')]))]
    })
    const names = planMessage(schema).structs.map(({ name }) => name)
    expect(names).toEqual(['ThingRequest', 'ThingRequestItem', 'ThingResponse', 'ThingResponseItem'])
  })

  test('a struct exists only in the versions in which a field uses it', () => {
    const item = struct('Item', [int32('a', '0+')])
    const schema = data({ name: 'Thing', versions: '0-5', flexible: '3+', fields: [array('items', '2-4', item)] })
    expect(planMessage(schema).planOf(item).reach).toEqual({ min: 2, max: 4 })
  })

  test('a schema is invalid if a field exists in no version', () => {
    const schema = data({ name: 'Thing', versions: '3-5', flexible: 'none', fields: [int32('gone', '0-2')] })
    expect(() => planMessage(schema)).toThrow(/each field must exist in at least one version/)
  })

  test('a schema is invalid if an array element can be zero bytes long', () => {
    const empty = struct('Empty', [int32('later', '1+')])
    const schema = data({ name: 'Thing', versions: '0-1', flexible: 'none', fields: [array('items', '0+', empty)] })
    expect(() => emitFile(schema)).toThrow(/elements must take at least one byte/)
  })

  test('an encoder requires every field in the newest version unless the field has a default', () => {
    const fields = [
      string('always', '0+'),
      string('newer', '1+', { ignorable: true }),
      string('older', '0'),
      string('tagged', '1+', { tag: 0 }),
      int32('defaulted', '0+', { default: -1 }),
      int32('throttleTimeMs', '0+')
    ]
    const [root] = planMessage(data({ name: 'Thing', versions: '0-1', flexible: '1+', fields })).roots
    expect(root!.fields.filter(({ optional }) => !optional).map(({ name }) => name)).toEqual(['always', 'newer'])
  })
})
