import { describe, expect, test } from '@jest/globals'
import { framePayload, readPayload, readSchemaTag } from '../../src/index.ts'

const hex = (text: string) => Buffer.from(text.replaceAll(/[ -]/g, ''), 'hex')
const bytes = hex('ff')

describe('the wire format', () => {
  test.each([
    ['AVRO', undefined, '00 00000102 ff'],
    ['PROTOBUF', [0], '00 00000102 00 ff'],
    ['PROTOBUF', [1, 0], '00 00000102 04 02 00 ff'],
    ['PROTOBUF', [64], '00 00000102 02 8001 ff']
  ] as const)('%s with the indexes %j is framed as %s', (type, indexes, framed) => {
    expect(framePayload(258, { bytes, indexes })).toEqual(hex(framed))
    expect(readSchemaTag(hex(framed))).toEqual({ id: 258 })
    expect(readPayload(type, hex(framed))).toEqual({ bytes, indexes })
  })

  test('if there is a schema header, the data is assumed to have no prefix', () => {
    const guid = '00112233-4455-6677-8899-aabbccddeeff'
    const [data, header] = [hex('00 00000001'), hex(`01 ${guid} 02 04`)]
    expect(readSchemaTag(data, header)).toEqual({ guid })
    expect(readPayload('PROTOBUF', data, header)).toEqual({ bytes: data, indexes: [2] })
  })

  test.each(['', '00 000000', '02 00000001'])('"%s" has no schema tag', (data) => {
    expect(readSchemaTag(hex(data))).toBeUndefined()
  })

  test.each(['', '01', '04 02', '02 80', 'feffffff0f'])(
    'the message indexes "%s" are rejected as malformed',
    (indexes) => {
      expect(readPayload('PROTOBUF', hex(`00 00000001 ${indexes}`))).toBeUndefined()
    }
  )
})
