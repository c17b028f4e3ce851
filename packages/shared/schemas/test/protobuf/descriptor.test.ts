import { describe, expect, test } from '@jest/globals'
import descriptors from 'protobufjs/ext/descriptor.js'
import { formatSchema } from '../../src/engine.ts'
import type { SchemaSource } from '../../src/index.ts'
import { factsOf, proto, proto3, refusalOf, valueOf } from '../support.ts'

const { FileDescriptorProto } = descriptors
const serialized = (source: SchemaSource) => valueOf(formatSchema(source, 'serialized'))
const described = (source: SchemaSource) =>
  FileDescriptorProto.decode(Buffer.from(serialized(source), 'base64')).toJSON()
const sent = (file: object) => proto(Buffer.from(FileDescriptorProto.encode(file).finish()).toString('base64'))

const texts = {
  proto3: `syntax = "proto3"; package shop;
    import public "google/protobuf/timestamp.proto"; import "confluent/meta.proto";
    option java_package = "sh\\"öp"; option optimize_for = CODE_SIZE;
    message Order {
      reserved 9, 20 to max; reserved "old";
      optional string note = 1 [json_name = "n", (confluent.field_meta) = { params: [{ key: "a", value: "b" }], tags: ["PII"] }];
      map<string, Item> line_items = 2;
      oneof end { google.protobuf.Timestamp paid = 3; State state = 4; }
      message Item {}
    }
    enum State { option allow_alias = true; reserved 5 to 6; NEW = 0; FRESH = 0 [deprecated = true]; LOST = -1; }
    service Shop { rpc Place (stream Order) returns (Order) { option deprecated = true; } }`,
  proto2: `import "google/protobuf/descriptor.proto";
    extend google.protobuf.MessageOptions { optional sint64 weight = 5000; repeated float shares = 5001; }
    message A {
      option (weight) = -9007199254740993; option (shares) = 0.1; option (shares) = -inf;
      required bytes b = 1 [default = "\\377\\0"]; optional string s = 2 [default = ""];
      repeated group Line = 3 { optional double d = 1 [default = 1e-3]; }
      extensions 100 to 199;
    }`,
  'an edition': 'edition = "2023"; message A { reserved b; int32 a = 1 [features = { field_presence: IMPLICIT }]; }',
  'edition 2024': `edition = "2024"; import public "google/protobuf/any.proto"; import option "x.proto";
    export message A { local enum E { Z = 0; } }`
}

describe('base64 descriptors', () => {
  test.each(Object.entries(texts))('a %s schema is equivalent to its descriptor', (_, text) => {
    const [written, converted] = [proto(text), proto(serialized(proto(text)))]
    expect(factsOf(converted, { normalize: true }).text).toBe(factsOf(written, { normalize: true }).text)
    expect(factsOf(converted).fingerprint).toBe(factsOf(written).fingerprint)
  })

  test('maps get entry messages, and optional fields get synthetic oneofs', () => {
    expect(
      described(proto3('message A { optional A a = 1; map<bool, A> by_flag = 2; reserved 3; }'))['messageType']
    ).toMatchObject([
      {
        field: [
          { type: 'TYPE_MESSAGE', typeName: '.A', oneofIndex: 0, proto3Optional: true },
          { label: 'LABEL_REPEATED', typeName: '.A.ByFlagEntry' }
        ],
        nestedType: [{ name: 'ByFlagEntry', options: { mapEntry: true } }],
        oneofDecl: [{ name: '_a' }],
        reservedRange: [{ start: 3, end: 4 }]
      }
    ])
  })

  test('if a message is declared after a map entry, its index matches the index that the client uses', () => {
    const file = described(proto3('message A { map<bool, A> m = 1; message B {} }')) as {
      messageType: [{ nestedType: object[] }]
    }
    file.messageType[0].nestedType.reverse()
    const stored = factsOf(sent(FileDescriptorProto.fromObject(file))).text
    expect(factsOf(proto(stored)).messageNames.get('0.1')).toBe('A.B')
  })

  test('normalization removes map entry messages if the sender does not count them in message indexes', () => {
    const entry = 'message MEntry { option map_entry = true; bool key = 1; A value = 2; }'
    const source = proto3(`message A { repeated MEntry m = 1; ${entry} message B {} message C {} }`)
    const stored = factsOf(source, { normalize: true, skipsMapEntries: true }).text
    expect(stored).toContain('map<bool, .A> m = 1;')
    expect(factsOf(proto(stored)).messageNames.get('0.1')).toBe('A.C')
    expect(factsOf(source, { normalize: true }).text).toContain('message MEntry')
  })

  test('a synthetic oneof does not reuse the name of a field', () => {
    expect(
      described(proto3('message A { optional A a = 1; optional A _b = 2; A _a = 3; }'))['messageType']
    ).toMatchObject([{ oneofDecl: [{ name: 'X_a' }, { name: 'X_b' }] }])
  })

  test('a reference can also be a descriptor', () => {
    const source = proto3('import "b.proto"; message A { B b = 1; }', {
      'b.proto': serialized(proto3('enum B { Z = 0; }'))
    })
    expect(described(source)).toMatchObject({
      dependency: ['b.proto'],
      messageType: [{ field: [{ type: 'TYPE_ENUM' }] }]
    })
  })

  test('a name is rejected if it would be invalid in a .proto file', () => {
    expect(refusalOf(sent({ messageType: [{ name: 'a b' }] }))).toContain('not valid as a .proto file')
  })

  test('an option has the same normalized form whether it is set field by field or comes from a descriptor', () => {
    const options = '(confluent.field_meta).tags = "PII", (confluent.field_meta).doc = "d"'
    const source = proto3(`import "confluent/meta.proto"; message A { string a = 1 [${options}]; }`)
    expect(factsOf(proto(serialized(source)), { normalize: true })).toEqual(factsOf(source, { normalize: true }))
  })
})
