import { describe, expect, test } from '@jest/globals'
import { factsOf, proto, proto3, refusalOf } from '../support.ts'

const library = (body: string) => `edition = "2024"; package lib; ${body}`
const libraries = {
  'a.proto': library('message Top { message Inner {} export message Shared {} } local enum Own { OWN_ZERO = 0; }'),
  'b.proto': library(
    'option features.default_symbol_visibility = LOCAL_ALL; message Hidden {} export message Shown {}'
  ),
  'c.proto': library(`option features.default_symbol_visibility = EXPORT_ALL;
    message Open { enum Closed { option features.enum_type = CLOSED; ONE = 1; } }`)
}
const edition = (body: string) => proto(`edition = "2024"; ${body}`, libraries)
const holding = (field: string) => `import "a.proto"; import "b.proto"; import "c.proto"; message A { ${field}; }`
const strict = 'option features.default_symbol_visibility = STRICT;'

describe('edition 2024', () => {
  test('visibility and option imports are stored', () => {
    expect(factsOf(edition('import option "x.proto"; export message A { local enum E { Z = 0; } }')).text).toBe(
      'edition = "2024";\n\nimport option "x.proto";\n\nexport message A {\n  local enum E {\n    Z = 0;\n  }\n}\n'
    )
  })

  test('"export" and "local" remain valid type names in earlier syntaxes', () => {
    const source = proto3('message A { local message = 1; export e = 2; } message local {} message export {}')
    expect(factsOf(source).text).toContain('  local message = 1;\n  export e = 2;\n')
  })

  test.each([
    ...['Top', 'Top.Shared', 'Shown', 'Open.Closed'].map((type) => holding(`lib.${type} a = 1`)),
    `${strict} local message A { export enum E { Z = 0; } reserved 1 to max; }`,
    'import "google/protobuf/go_features.proto"; option features.(pb.go).api_level = API_OPEN; message A {}'
  ])('accepts %s', (body) => {
    expect(factsOf(edition(body)).recordName).toBe('A')
  })

  test.each([
    ['lib.Top.Inner is local', holding('lib.Top.Inner a = 1')],
    ['lib.Own is local', holding('map<string, lib.Own> a = 1')],
    ['lib.Hidden is local', 'import "b.proto"; service S { rpc M (lib.Shown) returns (lib.Hidden); }'],
    ['provides only options', 'import option "a.proto"; message A { lib.Top a = 1; }'],
    ['before all option imports', 'import option "a.proto"; import "b.proto";'],
    ['no weak imports', 'import weak "a.proto";'],
    ['cannot be exported', `${strict} message A { export message B {} }`],
    ['must be 0', 'enum E { ONE = 1; }'],
    ['one of EXPLICIT, IMPLICIT.', 'option features.field_presence = LEGACY_REQUIRED;'],
    ['does not have', 'option features.speed = HIGH;'],
    ['Set it on the field or file', holding('option features = { field_presence: IMPLICIT }')],
    ['"packed"', holding('repeated int32 a = 1 [packed = true]')],
    ['because it is repeated', holding('repeated int32 a = 1 [features.field_presence = EXPLICIT]')],
    ['not repeated', holding('int32 a = 1 [features.repeated_field_encoding = EXPANDED]')],
    ['not numeric', holding('repeated string a = 1 [features.repeated_field_encoding = PACKED]')],
    ['not a string', holding('int32 a = 1 [features.utf8_validation = NONE]')],
    ['not a message', holding('int32 a = 1 [features.message_encoding = DELIMITED]')],
    ['cannot have implicit presence', holding('A a = 1 [features.field_presence = IMPLICIT]')],
    ['cannot have a default', holding('int32 a = 1 [features.field_presence = IMPLICIT, default = 1]')],
    ['must be open', holding('lib.Open.Closed a = 1 [features.field_presence = IMPLICIT]')]
  ])('rejects a schema with the error "%s"', (reason, body) => {
    expect(refusalOf(edition(body))).toContain(reason)
    expect(factsOf(edition(body), { stored: true }).text).toContain('edition = "2024"')
  })

  test.each([
    ['needs edition = "2024"', 'edition = "2023"; export message A {}'],
    ['needs edition = "2024"', 'syntax = "proto3"; import option "a.proto";'],
    ['edition 2023 does not have', 'edition = "2023"; option features.enforce_naming_style = STYLE2024;'],
    ['only editions have features', 'syntax = "proto3"; option features.enum_type = OPEN;']
  ])('its new syntax is rejected in earlier editions and syntaxes with the error "%s"', (reason, text) => {
    expect(refusalOf(proto(text))).toContain(reason)
  })
})
