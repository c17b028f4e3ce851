import { expect, test } from '@jest/globals'
import { checkConverters } from '../../src/converters/keys.ts'
import { configWith, pluginNamed } from '../support/conversion.ts'

test.each([
  ['file-sink', 'sink', 'auto', undefined],
  ['file-source', 'source', 'json', 'false'],
  ['com.example.Sink', 'sink', 'org.apache.kafka.connect.json.JsonConverter', 'true']
] as const)('the default converter of %s (a %s) is %s', (name, type, converter, hasSchemas) => {
  const config = configWith({}, pluginNamed(name, type))
  expect([config.string('value.converter'), config.optional('value.converter.schemas.enable')]).toEqual([
    converter,
    hasSchemas
  ])
})

test.each([
  ['source', { 'key.converter': 'auto' }, 'key.converter'],
  ['sink', { 'key.converter': 'com.example.XmlConverter' }, 'key.converter'],
  [
    'sink',
    { 'key.converter': 'json', 'key.converter.schema.content': '{"type":"string"}' },
    'key.converter.schema.content'
  ],
  [
    'sink',
    { 'key.converter': 'JsonConverter', 'key.converter.schema.content': '{"type":"text"}' },
    'key.converter.schema.content'
  ]
] as const)('rejects a %s with %j', (type, given, key) => {
  const plugin = pluginNamed('test', type)
  expect(checkConverters(plugin, configWith(given, plugin)).map((problem) => problem.key)).toEqual([key])
})
