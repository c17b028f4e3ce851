import { logicalTypes, type Value } from '@gregor/data'
import type { Config, ConnectRecord, Problem, SinkRecord } from '../kit/index.ts'
import { replaceNullKey } from './definition.ts'
import type { PartTransform } from './key-or-value.ts'
import { onFields, structOf, withDefaults } from './structs.ts'

const kinds = [
  { key: 'topic.field', of: "the record's topic", schema: { type: 'string' } },
  { key: 'partition.field', of: "the record's partition", schema: { type: 'int32' } },
  { key: 'offset.field', of: "the record's offset, in a sink", schema: { type: 'int64' } },
  {
    key: 'timestamp.field',
    of: "the record's timestamp",
    schema: { type: 'int64', name: logicalTypes.timestamp, version: 1 }
  },
  { key: 'static.field', of: '`static.value`', schema: { type: 'string' } }
] as const

function insertionsOf(config: Config) {
  const text = config.optional('static.value') ?? null
  const readers: Record<(typeof kinds)[number]['key'], (record: ConnectRecord) => Value> = {
    'topic.field': ({ topic }) => topic,
    'partition.field': ({ partition }) => partition ?? null,
    'offset.field': (record) => (record as SinkRecord).origin.offset,
    'timestamp.field': ({ timestamp }) => timestamp ?? null,
    'static.field': () => text
  }
  return kinds.flatMap(({ key, schema }) => {
    const name = config.optional(key)
    if (name === undefined) return []
    const field = { name: name.replace(/[?!]$/, ''), schema: { ...schema, optional: !name.endsWith('!') } }
    return [{ field, read: readers[key] }]
  })
}

export const insertField: PartTransform = {
  className: 'org.apache.kafka.connect.transforms.InsertField',
  keys: [
    ...kinds.map(({ key, of }) => ({
      name: key,
      type: 'STRING' as const,
      doc: `The name of a new field for ${of}. Append \`!\` to make the field required.`
    })),
    { name: 'static.value', type: 'STRING', doc: 'The value of `static.field`.' },
    replaceNullKey
  ],
  check(config, plugin) {
    const problems: Problem[] = []
    if (insertionsOf(config).length === 0) problems.push({ key: 'type', message: 'Name at least one field to insert.' })
    if (config.given.has('static.field') !== config.given.has('static.value'))
      problems.push({ key: 'static.value', message: 'Set both static.field and static.value, or neither.' })
    if (config.given.has('offset.field') && plugin.type === 'source')
      problems.push({ key: 'offset.field', message: "A source's records have no offset yet. Remove offset.field." })
    return problems
  },
  open(config) {
    const insertions = insertionsOf(config)
    const replacesNull = config.boolean(replaceNullKey.name)
    const insert = onFields<ConnectRecord>(
      (map, record) => {
        const result = new Map(map)
        for (const { field, read } of insertions) if (read(record) !== null) result.set(field.name, read(record))
        return result
      },
      (schema) => ({
        schema: structOf([...schema.fields, ...insertions.map(({ field }) => field)], schema),
        apply: (row, record) => [
          ...withDefaults(schema, row, replacesNull),
          ...insertions.map(({ read }) => read(record))
        ]
      })
    )
    return (data, record) => (data.value === null ? data : insert(data, record))
  }
}
