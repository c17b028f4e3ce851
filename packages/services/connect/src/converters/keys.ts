import type { Config, ConfigKey, Plugin, Problem } from '../kit/index.ts'
import type { Part } from './converter.ts'
import { jsonConverter } from './json/converter.ts'

const classNames = {
  json: 'org.apache.kafka.connect.json.JsonConverter',
  string: 'org.apache.kafka.connect.storage.StringConverter',
  bytes: 'org.apache.kafka.connect.converters.ByteArrayConverter',
  avro: 'io.confluent.connect.avro.AvroConverter',
  protobuf: 'io.confluent.connect.protobuf.ProtobufConverter',
  'json-schema': 'io.confluent.connect.json.JsonSchemaConverter'
} as const

export type ConverterKind = keyof typeof classNames | 'auto'
type SubKey = Omit<ConfigKey, 'group'>

const kinds = Object.keys(classNames) as (keyof typeof classNames)[]
const parts = ['key', 'value'] as const
const GROUP = 'Converters'
const HEADER_CONVERTER = 'org.apache.kafka.connect.storage.SimpleHeaderConverter'
const STRATEGIES = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy'].map(
  (name) => `io.confluent.kafka.serializers.subject.${name}`
)

/** Accepts a short name, a class name, or a class name without its package. */
export function converterKindOf(name: string): ConverterKind | undefined {
  if (name.toLowerCase() === 'auto') return 'auto'
  return kinds.find((kind) => kind === name.toLowerCase() || `.${classNames[kind]}`.endsWith(`.${name}`))
}

/** These keys are accepted with a warning. Configs often set `schemas.enable` for converters that ignore it. */
export const converterTuningKeys: readonly RegExp[] = [
  /^(?:key|value)\.converter\.(?:schemas\.cache\.(?:size|config)|max\.schemas\.per\.subject|schemas\.enable)$/
]

const flag = (name: string, isOn: boolean, doc: string): SubKey => ({ name, type: 'BOOLEAN', default: `${isOn}`, doc })

const decimalFormat: SubKey = {
  name: 'decimal.format',
  type: 'STRING',
  default: 'BASE64',
  choices: ['BASE64', 'NUMERIC'],
  doc: 'Whether decimals are written as the base64 of their bytes or as numbers. Both forms can be read.'
}

function subKeysOf(chosen: string | undefined, part: Part, plugin: Plugin): SubKey[] {
  const name = chosen ?? defaultOf(plugin, part)
  const hasSchemas = chosen === undefined && plugin.needsSchemas === true
  const kind = converterKindOf(name)
  const isClass = name.toLowerCase() !== kind
  // Without a schema, a consumer cannot decode a base64-encoded decimal.
  const decimals = isClass ? decimalFormat : { ...decimalFormat, default: 'NUMERIC' }
  const registryKeys: SubKey[] = [
    flag('ignore.default.for.nullables', true, 'Whether a null stays null in a field that has a default value.'),
    flag(
      'auto.register.schemas',
      true,
      'Whether a source connector registers its schemas. Otherwise they must already exist.'
    ),
    flag(
      'normalize.schemas',
      false,
      'Whether a source connector normalizes schemas before it registers them or looks them up.'
    ),
    {
      name: `${part}.subject.name.strategy`,
      type: 'CLASS',
      default: STRATEGIES[0]!,
      choices: STRATEGIES,
      doc: 'Whether a source connector names the subject after the topic, the record type, or both.'
    }
  ]
  const scrub = flag(
    'scrub.invalid.names',
    false,
    "Whether a source connector replaces characters that the format forbids in names with underscores, as Confluent's converter does. Otherwise they are escaped, and a sink gets the original names."
  )
  const content: SubKey = {
    name: 'schema.content',
    type: 'STRING',
    doc: 'A fixed schema for all records, so that they need no envelope. Requires `schemas.enable`.'
  }
  switch (kind) {
    case 'json':
      return [
        flag(
          'schemas.enable',
          isClass || hasSchemas,
          'Whether each record is an envelope with `schema` and `payload`.'
        ),
        decimals,
        flag('replace.null.with.default', false, 'Whether a null is replaced with the default value of the field.'),
        ...(plugin.type === 'sink' ? [content] : [])
      ]
    case 'string':
      return [
        {
          name: 'converter.encoding',
          type: 'STRING',
          default: 'UTF-8',
          choices: ['UTF-8', 'UTF8'],
          doc: 'The encoding of the text.'
        }
      ]
    case 'avro':
      return [...registryKeys, scrub]
    case 'protobuf':
      return [
        ...registryKeys,
        scrub,
        flag(
          'optional.for.nullables',
          true,
          'Whether a source connector marks nullable fields as optional, so that null can be distinguished from zero.'
        )
      ]
    case 'json-schema':
      return [
        ...registryKeys,
        decimals,
        flag(
          'object.additional.properties',
          isClass,
          'Whether the schemas of a source connector allow additional properties. If they do, adding a field is not backward compatible.'
        )
      ]
    default:
      return []
  }
}

/** A connector that is selected by a class name gets the defaults of Kafka's sample worker configs. */
function defaultOf(plugin: Plugin, part: Part): string {
  const own = plugin.keys.find(({ name }) => name === `${part}.converter`)?.default
  return own ?? (plugin.name.includes('.') ? classNames.json : plugin.type === 'sink' ? 'auto' : 'json')
}

/** Returns the keys that choose the converters, and the keys of the chosen converters. */
export function converterKeys(plugin: Plugin, given: ReadonlyMap<string, string>): ConfigKey[] {
  const shortNames = [...(plugin.type === 'sink' ? ['auto'] : []), ...kinds]
  const keys = parts.flatMap((part): SubKey[] => {
    const name = `${part}.converter`
    const doc = `The format of record ${part}s: ${shortNames.map((one) => `\`${one}\``).join(', ')}, or the class name of one of these converters.`
    const subKeys = subKeysOf(given.get(name)?.trim(), part, plugin)
    return [
      { name, type: 'CLASS', default: defaultOf(plugin, part), doc },
      ...subKeys.map((key) => ({ ...key, name: `${name}.${key.name}` }))
    ]
  })
  keys.push({
    name: 'header.converter',
    type: 'CLASS',
    default: HEADER_CONVERTER,
    choices: [HEADER_CONVERTER],
    doc: 'The format of headers. Gregor passes header bytes through unchanged.'
  })
  return keys.map((key) => ({ ...key, group: GROUP }))
}

export const checkConverters = (plugin: Plugin, config: Config): Problem[] =>
  parts.flatMap((part) => checkConverter(plugin, config, `${part}.converter`))

export const isRegistryUrlKey = (key: string): boolean => /^(?:key|value)\.converter\.schema\.registry\.url$/.test(key)

function checkConverter(plugin: Plugin, config: Config, key: string): Problem[] {
  const name = config.string(key)
  const kind = converterKindOf(name)
  if (kind === undefined || (kind === 'auto' && plugin.type === 'source')) {
    const message = `This connector cannot use the converter ${name}. Choose one of ${kinds.join(', ')}, or run the connector on Kafka Connect.`
    return [{ key, message }]
  }
  const content = `${key}.schema.content`
  const schemaContent = kind === 'json' ? config.optional(content) : undefined
  if (!schemaContent) return []
  if (!config.boolean(`${key}.schemas.enable`))
    return [{ key: content, message: `${content} has no effect unless ${key}.schemas.enable is true.` }]
  try {
    jsonConverter({ hasSchemas: true, hasNumericDecimals: false, replacesNull: false, schemaContent })
    return []
  } catch (error) {
    return [{ key: content, message: (error as Error).message }]
  }
}
