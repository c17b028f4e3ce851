/** Custom options for the samples, which import this file as `rules.proto`. */
export const rules = `syntax = "proto3"; package rules;
  import "google/protobuf/any.proto"; import "google/protobuf/descriptor.proto";
  message Rule {
    string name = 1; repeated int32 sizes = 2; map<string, int32> limits = 3; Rule next = 4; optional bool strict = 5;
    google.protobuf.Any detail = 6; string hint = 7 [retention = RETENTION_SOURCE];
  }
  extend google.protobuf.FieldOptions { Rule rule = 5000; repeated string tags = 5001; double weight = 5002; }
  extend google.protobuf.MessageOptions { string owner = 5000; }`

/** Each descriptor is the one that protoc 35.1 embeds in the Python code that it generates from the text. */
export const samples = {
  'maps and optional fields': {
    text: `syntax = "proto3"; package shop; 
      message A { map<string, Item> line_items = 1; optional int32 n = 2; message Item { map<bool, A> m = 1; } }`,
    descriptor:
      'CgptYWluLnByb3RvEgRzaG9wIuABCgFBEioKCmxpbmVfaXRlbXMYASADKAsyFi5zaG9wLkEuTGluZUl0ZW1zRW50cnkSDgoBbhgCIAEoBUgA' +
      'iAEBGj4KDkxpbmVJdGVtc0VudHJ5EgsKA2tleRgBIAEoCRIbCgV2YWx1ZRgCIAEoCzIMLnNob3AuQS5JdGVtOgI4ARpZCgRJdGVtEh4KAW0Y' +
      'ASADKAsyEy5zaG9wLkEuSXRlbS5NRW50cnkaMQoGTUVudHJ5EgsKA2tleRgBIAEoCBIWCgV2YWx1ZRgCIAEoCzIHLnNob3AuQToCOAFCBAoC' +
      'X25iBnByb3RvMw=='
  },
  'scalar and repeated options': {
    text: `syntax = "proto3"; package shop; import "rules.proto";
      option java_package = "b"; option go_package = "a";
      message A {
        option (.rules.owner) = "x" 'y';
        int32 a = 1 [(rules.tags) = "b", (rules.weight) = 0x10, deprecated = true, (rules.tags) = "a", json_name = "a"];
      }`,
    descriptor:
      'CgptYWluLnByb3RvEgRzaG9wGgtydWxlcy5wcm90byIyCgFBEiUKAWEYASABKAVCFxgByrgCAWLKuAIBYdG4AgAAAAAAADBAUgFhOgbCuAIC' +
      'eHlCBgoBYloBYWIGcHJvdG8z'
  },
  'options that are set field by field': {
    text: `syntax = "proto3"; package shop; import "rules.proto";
      message A { int32 a = 1 [(rules.rule).next.next.name = "n", (rules.rule).next.strict = false, (rules.rule).name = ""]; }`,
    descriptor: 'CgptYWluLnByb3RvEgRzaG9wGgtydWxlcy5wcm90byIdCgFBEhgKAWEYASABKAVCDcK4AgkiByIDCgFuKABiBnByb3RvMw=='
  },
  'maps and Any in options': {
    text: `syntax = "proto3"; package shop; import "rules.proto";
      message A {
        int32 a = 1 [(rules.rule) = {
          limits: [{ key: "z" }, { value: 1 key: "a" }] sizes: 2 sizes: [1]
          detail { [type.googleapis.com/rules.Rule] { sizes: [1, 2] name: "d" } }
        }];
      }`,
    descriptor:
      'CgptYWluLnByb3RvEgRzaG9wGgtydWxlcy5wcm90byJRCgFBEkwKAWEYASABKAVCQcK4Aj0SAgIBGgUKAXoQABoFCgFhEAEyKQoedHlwZS5n' +
      'b29nbGVhcGlzLmNvbS9ydWxlcy5SdWxlEgcKAWQSAgECYgZwcm90bzM='
  },
  'options with source retention': {
    text: `syntax = "proto3"; package shop; import "rules.proto";
      message A { A a = 1 [(rules.rule) = { hint: "h" name: "n" }]; }`,
    descriptor: 'CgptYWluLnByb3RvEgRzaG9wGgtydWxlcy5wcm90byIgCgFBEhsKAWEYASABKAsyBy5zaG9wLkFCB8K4AgMKAW5iBnByb3RvMw=='
  },
  'groups, defaults, extensions and services': {
    text: `package shop; import "google/protobuf/descriptor.proto";
      extend google.protobuf.FileOptions { optional group Audit = 5000 { optional int32 days = 1; } }
      option (audit).days = 010;
      message A {
        optional float f = 1 [default = 1.00000001]; optional double d = 2 [default = .5e1];
        optional sint64 i = 3 [default = -0x10]; optional string s = 4 [default = "\\ud83d\\ude00", json_name = "S"];
        repeated group Line = 5 { optional shop.A a = 1; }
        reserved 6, 8 to 9; reserved "old"; extensions 100 to max;
      }
      extend A { optional int32 x = 100; } extend .shop.A { optional int32 y = 101; } extend A { optional int32 z = 102; }
      service Shop { rpc Place (stream A) returns (shop.A) {} }`,
    descriptor:
      'CgptYWluLnByb3RvEgRzaG9wGiBnb29nbGUvcHJvdG9idWYvZGVzY3JpcHRvci5wcm90byIVCgVBdWRpdBIMCgRkYXlzGAEgASgFIpYBCgFB' +
      'EgwKAWYYASABKAI6ATESDAoBZBgCIAEoAToBNRIOCgFpGAMgASgSOgMtMTYSEgoBcxgEIAEoCToE8J+YgFIBUxIaCgRsaW5lGAUgAygKMgwu' +
      'c2hvcC5BLkxpbmUaGgoETGluZRISCgFhGAEgASgLMgcuc2hvcC5BKggIZBCAgICAAkoECAYQB0oECAgQClIDb2xkMiUKBFNob3ASHQoFUGxh' +
      'Y2USBy5zaG9wLkEaBy5zaG9wLkEiACgBOjkKBWF1ZGl0EhwuZ29vZ2xlLnByb3RvYnVmLkZpbGVPcHRpb25zGIgnIAEoCjILLnNob3AuQXVk' +
      'aXQ6EgoBeBIHLnNob3AuQRhkIAEoBToSCgF5Egcuc2hvcC5BGGUgASgFOhIKAXoSBy5zaG9wLkEYZiABKAVCCMO4AggIxLgC'
  },
  'edition 2024': {
    text: `edition = "2024"; package shop;
      import option "rules.proto"; import option "google/protobuf/cpp_features.proto";
      option features.default_symbol_visibility = LOCAL_ALL;
      export message A {
        local enum E { E_ZERO = 0; }
        string s = 1 [features.(pb.cpp).string_type = CORD, features.field_presence = IMPLICIT, (rules.tags) = "t"];
        map<string, E> m = 2 [features.utf8_validation = NONE];
      }`,
    descriptor:
      'CgptYWluLnByb3RvEgRzaG9wIpkBCgFBEhoKAXMYASABKAlCD6oBBwgCwj4CEALKuAIBdBIgCgFtGAIgAygLMg4uc2hvcC5BLk1FbnRyeUIF' +
      'qgECIAMaQQoGTUVudHJ5EhIKA2tleRgBIAEoCUIFqgECIAMSHwoFdmFsdWUYAiABKA4yCS5zaG9wLkEuRUIFqgECIAM6AjgBIhEKAUUSCgoG' +
      'RV9aRVJPEAAwAVgCQgOSAwBiCGVkaXRpb25zcOkHegtydWxlcy5wcm90b3oiZ29vZ2xlL3Byb3RvYnVmL2NwcF9mZWF0dXJlcy5wcm90bw=='
  }
}
