import { describe, expect, test } from '@jest/globals'
import { inspectSchema } from '../../src/inspect.ts'
import { builtInTexts } from '../../src/protobuf/built-in-texts.ts'
import { codecOf, factsOf, proto, proto3, refusalOf } from '../support.ts'

describe('Protobuf schemas', () => {
  test('are stored in a canonical layout, without comments', () => {
    const facts = factsOf(proto3('package p; enum E{Z=0;} // c\n message A{message B{} B b=0x10;}; message C{}'))
    expect(facts.text).toBe(
      'syntax = "proto3";\npackage p;\n\nmessage A {\n  B b = 16;\n\n  message B {}\n}\nmessage C {}\nenum E {\n  Z = 0;\n}\n'
    )
    expect(facts.recordName).toBe('p.A')
    expect(Object.fromEntries(facts.messageNames)).toEqual({ 0: 'p.A', '0.0': 'p.A.B', 1: 'p.C' })
  })

  test('the order of fields, options and imports is significant unless the schema is normalized', () => {
    const header = [
      'import "google/type/date.proto";',
      'import "google/type/money.proto";',
      'option go_package = "a";',
      'option java_package = "b";'
    ]
    const one = proto3(`${header.join('')} message A { A a = 1; int32 b = 2; }`)
    const other = proto3(`${header.toReversed().join('')} message A { int32 b = 2; .A a = 1; }`)
    expect(factsOf(one).fingerprint).not.toBe(factsOf(other).fingerprint)
    expect(factsOf(one, { normalize: true })).toEqual(factsOf(other, { normalize: true }))
  })

  test('all well-known files can be imported together', () => {
    const own = 'any api descriptor duration empty field_mask source_context struct timestamp type wrappers'.split(' ')
    const imports = [...builtInTexts.keys(), ...own.map((name) => `google/protobuf/${name}.proto`)].map(
      (path) => `import "${path}";`
    )
    const source = proto3(`${imports.join('')} message A { confluent.type.Decimal d = 1; google.type.Money m = 2; }`)
    expect(factsOf(source).recordName).toBe('A')
    expect(codecOf(source).encode('{"d":{"scale":2},"m":{"currency_code":"EUR"}}').ok).toBe(true)
  })

  test.each([
    ["Expected ';' at line 1, column 44, but found '}'", 'message A { int32 a = 1 }'],
    ['"B" is not defined', 'message A { B b = 1; }'],
    ['"b.proto" is unknown', 'import "b.proto"; message A { B b = 1; }'],
    ['A is defined twice', 'message A {} enum A { Z = 0; }'],
    ['two fields with the number 1', 'message A { int32 a = 1; int32 b = 1; }'],
    ['needs a number from 1', 'message A { int32 a = 0; }'],
    ['19000 to 19999', 'message A { int32 a = 19000; }'],
    ['is reserved', 'message A { reserved 1 to max; int32 a = 7; }'],
    ['cannot be required', 'message A { required int32 a = 1; }'],
    ['as keys', 'message A { map<float, A> a = 1; }'],
    ['must be 0', 'enum E { X = 1; }'],
    ['allow_alias', 'enum E { X = 0; Y = 0; }'],
    ['nested deeper', 'message A {'.repeat(10_000)],
    ['nested deeper', `option a = ${'['.repeat(10_000)}`]
  ])('are rejected with the error "%s"', (reason, body) => {
    expect(refusalOf(proto3(body))).toContain(reason)
  })

  test('if a type is missing in a lookup, the error names the unknown import that might define it', () => {
    expect(inspectSchema(proto3('import "b.proto"; message A { B b = 1; }'), { stored: true })).toMatchObject({
      error: { message: expect.stringContaining('The import "b.proto" is unknown') }
    })
  })

  test('text that is valid base64 is rejected if it is not a descriptor', () => {
    expect(refusalOf(proto('hello'))).toContain('neither the text')
  })

  test("a reference's name must match the imported path, unless the schema is already stored", () => {
    const source = proto3('import "b.proto"; message A { B b = 1; }', { other: 'message B {}' })
    expect(refusalOf(source)).toContain('"b.proto" is unknown')
    expect(factsOf(source, { stored: true }).recordName).toBe('A')
  })
})
