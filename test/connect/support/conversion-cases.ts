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

// Unlike Kafka, Gregor rejects a record whose key shows a masked field.
const keyFor = (transform: Given, key: string): string | null =>
  transform['type']!.endsWith('MaskField$Value') ? null : key

// Kafka leaves a field that exists only below the top level as it is. Gregor masks it, or rejects the record.
const hiddenNames = (transform: Given): string[] =>
  (isMask(transform) ? transform['fields'] : transform['exclude'])?.split(',') ?? []

const namesNestedField = (transform: Given, schema: StructSchema): boolean =>
  hiddenNames(transform).some(
    (name) =>
      !schema.fields.some((field) => field.name === name) &&
      /"(?:map|struct)"/.test(
        JSON.stringify(schema.fields, (_, value: unknown) => (typeof value === 'bigint' ? 0 : value))
      )
  )

const namesNestedMember = (transform: Given, json: unknown): boolean =>
  hiddenNames(transform).some(
    (name) => !Object.hasOwn(Object(json), name) && JSON.stringify(json).includes(`"${name}":`)
  )

function structCase(): Case {
  const schema = { ...data.struct(), optional: flag() === 'true' }
  const transform = fieldTransform()
  const [key, value] = [envelope(schema), data.pick([envelope(schema), envelope(schema), null])]
  // Kafka cannot mask a tombstone, and it replaces a masked decimal with a zero that has the wrong scale.
  const differs = isMask(transform) && [key, value].some((text) => text === null || /Decimal|"payload":null/.test(text))
  if (differs || namesNestedField(transform, schema)) return structCase()
  return { ...base, key: keyFor(transform, key), value, transform }
}

function schemalessCase(): Case {
  const member = (): string => data.pick(['1', '2.5', '"x"', 'true', 'null', '[1]', '{"a":1,"b":{"a":null}}'])
  const json = (): string =>
    data.pick([`{"a":${member()},"b":${member()}}`, `{"c":${member()},"a.b":0,"b":${member()}}`, member()])
  const [key, value, transform] = [json(), json(), fieldTransform()]
  if (isMask(transform) && [key, value].includes('null')) return schemalessCase()
  if ([key, value].some((text) => namesNestedMember(transform, JSON.parse(text)))) return schemalessCase()
  return { ...base, key: keyFor(transform, key), value, reader: plain, writer: plain, transform }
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
      'replace.null.with.default': 'true',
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

const payloads = [
  '{"id": 1, "big": 9007199254740993, "price": 1.5, "ok": true, "note": null, "tags": [], "to": {"city": "Oslo"}}',
  '{"lines": [{"n": 1, "gift": null}, {"n": 2, "gift": null}], "grid": [[1], []], "words": ["a", null]}',
  'not JSON',
  ' ',
  null
]

function outboxCase(): Case {
  const [text, int] = [
    { type: 'string', optional: true },
    { type: 'int32', optional: true }
  ] as const
  const columns = { id: text, aggregatetype: text, aggregateid: text, type: text, payload: text, n: int }
  const row = struct('shop.outbox.Value', true, columns)
  const source = struct('Source', false, { connector: text })
  const time = { type: 'int64', optional: true } as const
  const schema = struct('shop.outbox.Envelope', false, { before: row, after: row, source, op: text, ts_ms: time })
  const state = ['e1', data.pick(['order', 'Customer']), data.pick(['7', null]), 'Created', data.pick(payloads), 2]
  const op = data.pick(['c', 'c', 'c', 'r', 'u', 'd'])
  const some = (given: Given): Given => data.pick([{}, given])
  return {
    ...base,
    value:
      data.pick([0, 1, 2, 3, 4, 5]) === 0
        ? null
        : envelope(schema, [null, op === 'd' ? null : state, ['postgresql'], op, 9]),
    transform: {
      type: 'io.debezium.transforms.outbox.EventRouter',
      'table.expand.json.payload': flag(),
      'table.json.payload.null.behavior': data.pick(['ignore', 'optional_bytes']),
      'table.json.payload.empty.array.behavior': data.pick(['ignore', 'optional_string']),
      'route.tombstone.on.empty.payload': flag(),
      'table.field.additional.missing': data.pick(['error', 'ignore']),
      ...some({ 'table.op.invalid.behavior': 'fatal' }),
      ...some({
        'table.field.event.key': 'n',
        'table.field.event.id': 'type',
        'table.field.event.schema.version': 'n'
      }),
      ...some({ 'route.topic.regex': '(o.*)', 'route.topic.replacement': '$1.events' }),
      ...some({
        'table.fields.additional.placement': data.pick([
          'type:header:kind,n:header',
          'type:envelope:kind,n:envelope',
          'no:header'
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
  ExtractNewRecordState: times(300, changeCase),
  'the outbox router': times(200, outboxCase)
}
