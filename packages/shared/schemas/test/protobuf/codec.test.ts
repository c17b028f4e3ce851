import { describe, expect, test } from '@jest/globals'
import { codecOf, faultOf, proto, proto3, standard, valueOf } from '../support.ts'

const codec = codecOf(
  proto3(`package shop; import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto";
  message Order { uint64 order_id = 1; float share = 2; optional int32 count = 3; map<int64, Box.Item> items = 4; }
  message Box { message Item { string name = 1; } google.protobuf.Timestamp at = 1; google.protobuf.Struct more = 2; }`)
)
const roundTrip = (text: string, message?: string) =>
  valueOf(codec.decode(valueOf(codec.encode(text, { message })), standard))

describe('Protobuf payloads', () => {
  test('64-bit numbers keep their precision, and fields are printed even if they are zero', () => {
    expect(roundTrip('{"order_id":18446744073709551615,"share":0.1,"items":{"-9007199254740993":{}}}')).toBe(
      '{"orderId":"18446744073709551615","share":0.1,"items":{"-9007199254740993":{"name":""}}}'
    )
    expect(roundTrip('{"count":0}')).toBe('{"orderId":"0","share":0,"count":0,"items":{}}')
  })

  test('well-known types use their special JSON forms', () => {
    const text = '{"at":"2026-01-02T03:04:05.600Z","more":{"a":[1,null,"b"]}}'
    expect(roundTrip(text, 'shop.Box')).toBe(text)
  })

  test('a nested message is identified by its indexes', () => {
    expect(valueOf(codec.encode('{"name":"a"}', { message: 'Item' }))).toEqual({
      bytes: Uint8Array.of(10, 1, 97),
      indexes: [1, 0]
    })
  })

  test('if there is only one nested message, it is decoded whether or not the message index counts map entries', () => {
    const withMap = codecOf(proto3('message A { map<bool, B> m = 1; message B { int32 b = 1; } }'))
    const textAt = (index: number) => valueOf(withMap.decode({ bytes: Uint8Array.of(8, 5), indexes: [0, index] }))
    expect([textAt(0), textAt(1)]).toEqual(['{"b":5}', '{"b":5}'])
  })

  test('the features of edition 2024 determine the encoding', () => {
    const edition = codecOf(
      proto(`edition = "2024"; import option "unregistered.proto"; option features.message_encoding = DELIMITED;
      export message A {
        int32 a = 1; int32 b = 2 [features.field_presence = IMPLICIT]; repeated int32 c = 3;
        repeated int32 d = 4 [features.repeated_field_encoding = EXPANDED]; B e = 5; map<int32, B> f = 6;
        local message B { int32 x = 1; }
      }`)
    )
    const text = '{"a":0,"b":0,"c":[1,2],"d":[1,2],"e":{"x":1},"f":{"1":{"x":2}}}'
    const payload = valueOf(edition.encode(text))
    expect(Buffer.from(payload.bytes).toString('hex')).toBe('08001a020102200120022b08012c3206080112020802')
    expect(valueOf(edition.decode(payload, standard))).toBe(text)
  })

  test('the error says which part of a payload does not match the schema', () => {
    expect(faultOf(codec.encode('{"id":1}')).message).toContain('unknown field: "id"')
    expect(faultOf(codec.encode('{}', { message: 'Sale' })).message).toContain('It has shop.Order, shop.Box')
    expect(faultOf(codec.decode({ bytes: Uint8Array.of(8) })).message).toContain('does not match shop.Order')
    expect(faultOf(codec.decode({ bytes: Uint8Array.of(), indexes: [2] })).message).toContain(
      'no message with the index 2'
    )
    expect(faultOf(codecOf(proto('message A { required int32 a = 1; }')).encode('{}')).message).toContain(
      'a is missing'
    )
  })

  test('a value of type Any is printed as bytes if the type that it contains is unknown', () => {
    const envelope = codecOf(proto3('import "google/protobuf/any.proto"; message A { google.protobuf.Any a = 1; }'))
    expect(valueOf(envelope.decode({ bytes: Buffer.from('0a080a03782f42120100', 'hex') }))).toBe(
      '{"a":{"typeUrl":"x/B","value":"AA=="}}'
    )
  })
})
