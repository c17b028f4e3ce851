import { expect, test } from '@jest/globals'
import { checkTransforms } from '../../src/transforms/keys.ts'
import { configWith, type Given, pluginNamed } from '../support/conversion.ts'

const router = (regex: string, replacement = 'x'): Given => ({ type: 'RegexRouter', regex, replacement })

test.each<[Given, string, string]>([
  [
    { type: 'org.apache.kafka.connect.transforms.Cast$Value' },
    'type',
    'SQL query instead, or run this connector on Kafka Connect'
  ],
  [router('(?!internal).*'), 'regex', 'Lookahead'],
  [router('[a-z&&[^x]]+'), 'regex', 'nested character class'],
  [router('([a-z])[0-9]\\[', '$2'), 'replacement', 'no such group'],
  [router('(.*)', '${topic}'), 'replacement', 'no such group'],
  [router('(.*)', 'a$'), 'replacement', 'stray $'],
  [{ type: 'Filter' }, 'predicate', 'drops every record'],
  [{ type: 'Filter', predicate: 'p' }, 'predicate', 'Add the alias p'],
  [{ ...router('a'), negate: 'true' }, 'negate', 'no predicate'],
  [{ type: 'InsertField$Value' }, 'type', 'at least one field'],
  [{ type: 'InsertField$Value', 'offset.field': 'o' }, 'offset.field', 'no offset yet'],
  [{ type: 'InsertField$Key', 'static.field': 's' }, 'static.value', 'Set both'],
  [{ type: 'ReplaceField$Value', renames: 'a:b:c' }, 'renames', 'OLD:NEW'],
  [{ type: 'ExtractField$Key', field: '`a.b', 'field.syntax.version': 'V2' }, 'field', 'backtick'],
  [{ type: 'ExtractNewRecordState', 'drop.tombstones': 'false' }, 'drop.tombstones', 'delete.tombstone.handling.mode']
])('reports what is wrong with the transform config %j', (transform, key, message) => {
  const given = Object.fromEntries(Object.entries(transform).map(([name, value]) => [`transforms.t.${name}`, value]))
  expect(checkTransforms(pluginNamed('test', 'source'), configWith({ transforms: 't', ...given }))).toMatchObject([
    { key: `transforms.t.${key}`, message: expect.stringContaining(message) }
  ])
})
