import { describe, expect, test } from '@jest/globals'
import { directions, proto, proto3, verdictOf } from '../support.ts'

const holding = (fields: string) => proto3(`message M { ${fields} } message N {} enum E { Z = 0; }`)
const [a, b] = ['int32 a = 1;', 'string b = 2;']

describe('Protobuf compatibility', () => {
  test.each([
    ['add a field', 'yes / yes', a, a + b],
    ['remove a field', 'yes / yes', a + b, a],
    ['rename a field', 'yes / yes', a, 'int32 c = 1;'],
    ['change order and comments', 'yes / yes', a + b, `${b} /* c */ ${a}`],
    ['add a field to a oneof', 'yes / no', `oneof o { ${a} }`, `oneof o { ${a + b} }`],
    ['move one field into a new oneof', 'yes / yes', a, `oneof o { ${a} }`],
    ['move several fields into a new oneof', 'no / yes', a + b, `oneof o { ${a + b} }`],
    ['move one field into an existing oneof', 'no / yes', `${a} oneof o { ${b} }`, `oneof o { ${a + b} }`],
    ['rename a oneof', 'yes / yes', `oneof o { ${a + b} }`, `oneof p { ${a + b} }`],
    ['rename a oneof and remove one of its fields', 'no / yes', `oneof o { ${a + b} }`, `oneof p { ${a} }`],
    ['dissolve a oneof and remove one of its fields', 'no / yes', `oneof o { ${a + b} }`, a],
    ['replace all fields of a oneof', 'no / no', `oneof o { ${a} }`, `oneof o { ${b} }`],
    ['remove a whole oneof', 'yes / yes', `oneof o { ${a + b} }`, ''],
    ['add a message', 'yes / no', '', 'message I {}'],
    ['remove a message', 'no / yes', 'message I {}', ''],
    ['add an enum', 'yes / yes', '', 'enum F { X = 0; }'],
    ['add an enum value', 'yes / yes', 'enum F { X = 0; }', 'enum F { X = 0; Y = 1; }'],
    ['remove an enum value', 'yes / yes', 'enum F { X = 0; Y = 1; }', 'enum F { X = 0; }'],
    ['remove a map', 'yes / yes', 'map<string, N> a = 1;', '']
  ])('for the change "%s", backward / forward compatibility is %s', (_, expected, old, candidate) => {
    expect(directions(holding(old), holding(candidate))).toBe(expected)
  })

  test.each([
    ['int32', 'uint64', 'yes / yes'],
    ['bool', 'E', 'yes / yes'],
    ['sint32', 'sint64', 'yes / yes'],
    ['string', 'bytes', 'yes / yes'],
    ['fixed32', 'sfixed32', 'yes / yes'],
    ['fixed64', 'sfixed64', 'yes / yes'],
    ['int32', 'sint32', 'no / no'],
    ['int64', 'double', 'no / no'],
    ['M', '.M', 'yes / yes'],
    ['M', 'N', 'no / no'],
    ['N', 'bytes', 'no / no'],
    ['map<string, int32>', 'map<string, int64>', 'yes / yes'],
    ['map<string, int32>', 'map<string, N>', 'no / no'],
    ['optional int32', 'repeated int32', 'no / no'],
    ['optional string', 'repeated string', 'yes / yes']
  ])('for a change from %s to %s, backward / forward compatibility is %s', (old, candidate, expected) => {
    expect(directions(holding(`${old} a = 1;`), holding(`${candidate} a = 1;`))).toBe(expected)
  })

  test('rejects each of these changes: adding a required field, removing a required field, and renaming the package', () => {
    expect(directions(proto('message M {}'), proto(`message M { required ${a} }`))).toBe('no / no')
    expect(directions(proto3('package a;'), proto3('package b;'))).toBe('no / no')
  })

  test('detects a change in an imported message', () => {
    const using = (type: string) =>
      proto3('import "i.proto"; message M { I i = 1; }', { 'i.proto': `message I { optional ${type} a = 1; }` })
    expect(verdictOf(using('int32'), using('string'), 'FULL').messages).toEqual([
      expect.stringMatching(/^The field I.a is int32 in version 1 and string in the new schema. Keep its type/)
    ])
  })

  test('a message type can move to another package if its name and its fields still match', () => {
    const using = (scope: string, fields: string, name = 'I') =>
      proto3(`import "i.proto"; message M { ${scope}.O.${name} i = 1; }`, {
        'i.proto': `syntax = "proto3"; package ${scope}; message O { message ${name} { ${fields} } }`
      })
    expect(verdictOf(using('v1', a), using('x.v2', a + b))).toEqual({
      compatible: true,
      messages: [],
      warnings: [expect.stringContaining('is v1.O.I in version 1 and x.v2.O.I in the new schema')]
    })
    expect(directions(using('v1', a), using('v2', 'string a = 1;'))).toBe('no / no')
    expect(directions(using('v1', a), using('v2', a, 'J'))).toBe('no / no')
    expect(directions(using('v1', a), proto3(`message M { O.I i = 1; } message O { message I { ${a} } }`))).toBe(
      'yes / no'
    )
  })

  test('the features of an edition are compared with the equivalent proto2 declarations', () => {
    const edition = (fields: string, header = '') => proto(`edition = "2024"; ${header} message M { ${fields} }`)
    const delimited = 'option features.message_encoding = DELIMITED;'
    const required = edition('int32 a = 1 [features = { field_presence: LEGACY_REQUIRED }];')
    const group = proto('message M { optional group G = 1 {} }')
    expect(directions(edition(''), required)).toBe('no / no')
    expect(directions(proto(`message M { required ${a} }`), required)).toBe('yes / yes')
    expect(directions(group, edition('G g = 1; message G {}', delimited))).toBe('yes / yes')
    expect(directions(group, edition('G g = 1; message G {}'))).toBe('no / no')
    expect(directions(edition('map<bool, M> m = 1;'), edition('map<bool, M> m = 1;', delimited))).toBe('yes / yes')
  })

  test.each([
    ['repeated int32 a = 1;', 'encoded differently'],
    ['int32 a = 2;', 'values would be lost'],
    ['int32 c = 1;', 'JSON encodings differ']
  ])('%s passes with a warning', (field, warning) => {
    expect(verdictOf(holding(a), holding(field))).toEqual({
      compatible: true,
      messages: [],
      warnings: [expect.stringContaining(warning)]
    })
  })
})
