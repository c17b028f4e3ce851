import { expect, test } from '@jest/globals'
import { typeOf } from '../../../src/commands/schemas/schema-file.ts'

test.each([
  ['a.AVSC', '{"type":"string"}', 'AVRO'],
  ['a.json', '{"type":"record","name":"A","fields":[]}', 'AVRO'],
  ['-', '/* License */ {"type":"record"}', 'AVRO'],
  ['-', '/* License */ syntax = "proto3";', 'PROTOBUF'],
  ['-', '"int"', 'AVRO'],
  ['a.json', '{"type":"object"}', 'JSON'],
  ['-', '{"$schema":"x","type":"string"}', 'JSON'],
  ['-', '// Orders\nsyntax = "proto3";', 'PROTOBUF'],
  ['a.json', '{"type":"string"}', undefined]
])('the file %s containing %s is detected as schema type %s', (file, text, type) => {
  expect(typeOf(file, text)).toBe(type)
})

test('malformed JSON is reported as a syntax error with its position, not as an ambiguous schema type', () => {
  expect(() => typeOf('a.json', '{\n"type":"object",}')).toThrow(/not valid JSON: .*line 2/)
})
