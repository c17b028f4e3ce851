import { describe, expect, test } from '@jest/globals'
import { emitFile } from '../../src/generator/file.ts'
import { planMessage } from '../../src/generator/plan.ts'
import { api, array, data, int32, string, struct } from '../../src/schema/schema.ts'

describe('message planning', () => {
  test('structs with the same name in the request and response are prefixed with their message names', () => {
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

  test('a struct occurs only in the versions of the fields that contain it', () => {
    const item = struct('Item', [int32('a', '0+')])
    const schema = data({ name: 'Thing', versions: '0-5', flexible: '3+', fields: [array('items', '2-4', item)] })
    expect(planMessage(schema).planOf(item).reach).toEqual({ min: 2, max: 4 })
  })

  test('a field that exists in no version is a schema error', () => {
    const schema = data({ name: 'Thing', versions: '3-5', flexible: 'none', fields: [int32('gone', '0-2')] })
    expect(() => planMessage(schema)).toThrow(/each field is in some version/)
  })

  test('an array whose elements may be zero bytes long is a schema error', () => {
    const empty = struct('Empty', [int32('later', '1+')])
    const schema = data({ name: 'Thing', versions: '0-1', flexible: 'none', fields: [array('items', '0+', empty)] })
    expect(() => emitFile(schema)).toThrow(/elements take at least one byte/)
  })

  test('an encoder requires every field of the newest version that has no default', () => {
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
