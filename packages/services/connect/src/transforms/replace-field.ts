import type { Value } from '@gregor/data'
import { replaceNullKey } from './definition.ts'
import type { PartTransform } from './key-or-value.ts'
import { onFields, structOf, valueAt } from './structs.ts'

export const replaceField: PartTransform = {
  className: 'org.apache.kafka.connect.transforms.ReplaceField',
  keys: [
    { name: 'exclude', type: 'LIST', doc: 'The fields to remove. This takes precedence over `include`.' },
    { name: 'include', type: 'LIST', doc: 'If this is set, all other fields are removed.' },
    { name: 'renames', type: 'LIST', doc: 'Pairs of an old and a new name, such as `id:order_id`.' },
    replaceNullKey
  ],
  check: (config) =>
    config
      .list('renames')
      .filter((pair) => !/^[^:]+:[^:]+$/.test(pair))
      .map((pair) => ({ key: 'renames', message: `Expected OLD:NEW, but found ${pair}.` })),
  open(config) {
    const [excluded, included] = [new Set<Value>(config.list('exclude')), new Set<Value>(config.list('include'))]
    const renames = new Map<Value, string>(config.list('renames').map((pair) => pair.split(':') as [string, string]))
    const isKept = (name: Value): boolean => !excluded.has(name) && (included.size === 0 || included.has(name))
    const replacesNull = config.boolean(replaceNullKey.name)
    const replace = onFields(
      (map) => {
        const result = new Map<Value, Value>()
        for (const [name, value] of map) if (isKept(name)) result.set(renames.get(name) ?? name, value)
        return result
      },
      (schema) => {
        const kept = [...schema.fields.entries()].filter(([, { name }]) => isKept(name))
        const fields = kept.map(([, field]) => ({ ...field, name: renames.get(field.name) ?? field.name }))
        return {
          schema: structOf(fields, schema),
          apply: (row) => kept.map(([index, field]) => valueAt(row, index, field, replacesNull))
        }
      }
    )
    return (data) => (data.value === null ? data : replace(data))
  }
}
