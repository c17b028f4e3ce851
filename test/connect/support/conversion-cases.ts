import type { Schema, StructSchema, Value } from '@gregor/data'
import { converterOf, type Given } from '../../../packages/services/connect/test/support/conversion.ts'
import { DataGenerator } from '../../../packages/services/connect/test/support/generated-data.ts'
import { seededRandom } from '../../support/seeded-random.ts'

/** The input of ConvertRecords.java. Each config has its class name under `type`. */
export interface Case {
  readonly topic: string
  readonly key: string | null
  readonly value: string | null
  readonly reader: Given
  readonly writer: Given
  readonly transform?: Given
  readonly predicate?: Given
}

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const SMT = 'org.apache.kafka.connect.transforms'
const exact = { type: JSON_CONVERTER, 'replace.null.with.default': 'false' }
const plain = { type: JSON_CONVERTER, 'schemas.enable': 'false' }
const rounds = Number(process.env['CONNECT_ROUNDS'] ?? 1)
const data = new DataGenerator(seededRandom(rounds))
const flag = (): string => data.pick(['true', 'false'])
const times = (count: number, make: () => Case): Case[] => Array.from({ length: count * rounds }, make)

function envelope(schema: Schema, value = data.value(schema), options: Given = {}): string {
  const converter = converterOf(JSON_CONVERTER, { 'replace.null.with.default': 'false', ...options })
  return Buffer.from(converter.encode('', schema, value) as Uint8Array).toString()
}

const base = { topic: 'shop.public.orders', key: null, value: null, reader: exact, writer: exact }

function jsonCase(): Case {
  const options = (): Given => ({
    'decimal.format': data.pick(['BASE64', 'NUMERIC']),
    'replace.null.with.default': flag()
  })
  const schema = data.pick([data.struct(), data.schema()])
  return {
    ...base,
    key: envelope(schema, undefined, options()),
    value: envelope(schema, undefined, options()),
    reader: { ...exact, ...options() },
    writer: { ...exact, ...options(), 'schemas.enable': flag() }
  }
}

function stringCase(): Case {
  const schema = data.struct()
  const hasBytes = /"bytes","optional":\w+[},](?!"name)/.test(envelope(schema))
  return hasBytes
    ? stringCase()
    : { ...base, value: envelope(schema), writer: { type: 'org.apache.kafka.connect.storage.StringConverter' } }
}

function fieldTransform(): Given {
  const part = data.pick(['$Key', '$Value'])
  const field = data.pick(['a', 'b', 'c', 'missing'])
  const transform = data.pick<Given>([
    { type: `${SMT}.ExtractField${part}`, field },
    { type: `${SMT}.ExtractField${part}`, field: data.pick(['a.b', '`b`.a', '`a.b`']), 'field.syntax.version': 'V2' },
    { type: `${SMT}.HoistField${part}`, field },
    { type: `${SMT}.ValueToKey`, fields: `${field === 'b' ? 'a' : field}, b` },
    {
      type: `${SMT}.InsertField${part}`,
      'topic.field': 't!',
      'partition.field': 'p?',
      'offset.field': 'o',
      'timestamp.field': 'at'
    },
    { type: `${SMT}.InsertField${part}`, 'static.field': data.pick(['origin', 'origin!']), 'static.value': 'shop' },
    { type: `${SMT}.ReplaceField${part}`, exclude: field, renames: 'a:z,b:a' },
    { type: `${SMT}.ReplaceField${part}`, include: 'a,c', exclude: field },
    { type: `${SMT}.MaskField${part}`, fields: `a,${field === 'a' ? 'b' : field}` },
    { type: `${SMT}.MaskField${part}`, fields: field, replacement: data.pick(['7', '***']) }
  ])
  return transform['type']!.includes('Hoist') ? transform : { ...transform, 'replace.null.with.default': flag() }
}

const isMask = (transform: Given): boolean => transform['type']!.includes('Mask')

function structCase(): Case {
  const schema = { ...data.struct(), optional: flag() === 'true' }
  const transform = fieldTransform()
  const [key, value] = [envelope(schema), data.pick([envelope(schema), envelope(schema), null])]
  // Kafka cannot mask a tombstone, and it replaces a masked decimal with a zero that has the wrong scale.
  const differs = isMask(transform) && [key, value].some((text) => text === null || /Decimal|"payload":null/.test(text))
  return differs ? structCase() : { ...base, key, value, transform }
}

function schemalessCase(): Case {
  const member = (): string => data.pick(['1', '2.5', '"x"', 'true', 'null', '[1]', '{"a":1,"b":{"a":null}}'])
  const json = (): string =>
    data.pick([`{"a":${member()},"b":${member()}}`, `{"c":${member()},"a.b":0,"b":${member()}}`, member()])
  const [key, value, transform] = [json(), json(), fieldTransform()]
  if (isMask(transform) && [key, value].includes('null')) return schemalessCase()
  return { ...base, key, value, reader: plain, writer: plain, transform }
}

const routes = [
  ['shop\\.public\\.(.*)', '$1'],
  ['(?<db>\\w+)\\.(\\w+)\\.(.+)', '${db}_$3_$20'],
  ['(.*?)', 'x$1'],
  ['.*', 'all\\$\\\\$0'],
  ['public', 'never'],
  ['(?i)SHOP\\Q.\\E(x)?(\\p{Lower}+)[^a-z].*', '$1-$2']
].map(([regex, replacement]): Case => ({
  ...base,
  transform: { type: `${SMT}.RegexRouter`, regex: regex!, replacement: replacement! }
}))

const filterCase = (): Case => ({
  ...base,
  value: data.pick([null, envelope(data.schema(0))]),
  transform: { type: `${SMT}.Filter`, negate: flag() },
  predicate: data.pick<Given>([
    { type: `${SMT}.predicates.RecordIsTombstone` },
    { type: `${SMT}.predicates.HasHeaderKey`, name: data.pick(['trace', 'other']) },
    { type: `${SMT}.predicates.TopicNameMatches`, pattern: data.pick(['shop.*', 'shop']) }
  ])
})

const struct = (name: string, optional: boolean, fields: Record<string, Schema>): StructSchema => ({
  type: 'struct',
  name,
  optional,
  fields: Object.entries(fields).map(([field, schema]) => ({ name: field, schema }))
})

function changeCase(): Case {
  const [text, long] = [
    { type: 'string', optional: true },
    { type: 'int64', optional: true }
  ] as const
  const row = struct('shop.orders.Value', true, { region: text, a: data.schema(1), b: data.schema(0) })
  const source = struct('Source', false, {
    table: text,
    lsn: long,
    ts_ms: long,
    snapshot: { ...text, default: 'false', name: 'Enum', parameters: { allowed: 'true,false' } }
  })
  const transaction = struct('event.block', true, { id: text })
  const name = data.pick(['shop.orders.Envelope', 'shop.orders.Envelope', 'shop.orders.Envelope', 'Heartbeat'])
  const schema = struct(name, false, { before: row, after: row, source, transaction, op: text, ts_ms: long })
  const state = (): Value => [
    data.pick(['eu', ' ', null]),
    ...(data.value({ ...row, optional: false }) as Value[]).slice(1)
  ]
  const op = data.pick(['c', 'u', 'd', 'd', 't'])
  const value = [
    'ud'.includes(op) ? state() : null,
    'cu'.includes(op) ? state() : null,
    ['orders', 7, 5, null],
    data.pick([null, ['1:2']]),
    op,
    9
  ]
  const references = (): string => data.pick(['', 'op,table,source.ts_ms,ts_ms', 'lsn:position, snapshot,id,missing'])
  return {
    ...base,
    value: data.pick([0, 1, 2, 3]) === 0 ? null : envelope(schema, value),
    transform: {
      type: 'io.debezium.transforms.ExtractNewRecordState',
      'add.fields': references(),
      'add.headers': references(),
      ...data.pick<Given>([
        {},
        { 'route.by.field': 'region' },
        { 'add.fields.prefix': '' },
        { 'replace.null.with.default': 'false' }
      ]),
      ...(flag() === 'true'
        ? {}
        : {
            'delete.tombstone.handling.mode': data.pick([
              'drop',
              'rewrite',
              'rewrite-with-tombstone',
              'delete-to-tombstone'
            ])
          })
    }
  }
}

export const cases = {
  'the JSON converter': times(400, jsonCase),
  'the string converter': times(100, stringCase),
  'the field transforms, with schemas': times(400, structCase),
  'the field transforms, without schemas': times(300, schemalessCase),
  RegexRouter: routes,
  'Filter and the predicates': times(40, filterCase),
  ExtractNewRecordState: times(300, changeCase)
}
