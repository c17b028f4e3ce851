import { fieldOf, RecordError, type TypedValue, type Value } from '@gregor/data'
import type { Config } from '../kit/index.ts'
import { columnOf, isChangeEvent, isColumn, onRows } from './change-events.ts'
import { replaceNullKey, similarFieldsKey } from './definition.ts'
import type { PartTransform } from './key-or-value.ts'
import { changeField } from './nested-fields.ts'
import { onFields, structOf, valueAt } from './structs.ts'

interface Rules {
  readonly exclude: readonly string[]
  readonly include: readonly string[]
  readonly renames: readonly (readonly [string, string])[]
}

/** Returns the rules for the names that `isWanted` selects. */
function rulesOf(config: Config, isWanted: (name: string) => boolean, rename = (name: string) => name): Rules {
  const names = (key: string) => config.list(key).filter(isWanted).map(rename)
  const pairs = config.list('renames').map((pair) => pair.split(':') as [string, string])
  const renames = pairs.filter(([old]) => isWanted(old)).map(([old, name]) => [rename(old), rename(name)] as const)
  return { exclude: names('exclude'), include: names('include'), renames }
}

export const replaceField: PartTransform = {
  className: 'org.apache.kafka.connect.transforms.ReplaceField',
  keys: [
    { name: 'exclude', type: 'LIST', doc: 'The fields to remove. This takes precedence over `include`.' },
    { name: 'include', type: 'LIST', doc: 'If this is set, all other fields are removed.' },
    { name: 'renames', type: 'LIST', doc: 'Pairs of an old and a new name, such as `id:order_id`.' },
    similarFieldsKey,
    replaceNullKey
  ],
  check: (config) =>
    config
      .list('renames')
      .filter((pair) => !/^[^:]+:[^:]+$/.test(pair))
      .map((pair) => ({ key: 'renames', message: `Expected OLD:NEW, but found ${pair}.` })),
  namedFields(config) {
    const { exclude, include, renames } = rulesOf(config, () => true)
    return { exclude, include, renames: renames.map(([old]) => old) }
  },
  hidesValues: (config) => config.list('exclude').length + config.list('include').length > 0,
  open(config) {
    const replacesNull = config.boolean(replaceNullKey.name)
    const replacePlain = replacer(
      rulesOf(config, () => true),
      replacesNull
    )
    const [ofRows, ofEnvelope] = [rulesOf(config, isColumn, columnOf), rulesOf(config, (name) => !isColumn(name))]
    const replaceRows = onRows(replacer(ofRows, false))
    // Columns can be included only together with the rows that have them.
    const rows = ofEnvelope.include.length > 0 && ofRows.include.length > 0 ? ['before', 'after'] : []
    const replaceEnvelope = replacer({ ...ofEnvelope, include: [...ofEnvelope.include, ...rows] }, replacesNull)
    return (data) => {
      if (data.value === null) return data
      return isChangeEvent(data) ? replaceEnvelope(replaceRows(data)) : replacePlain(data)
    }
  }
}

function replacer(rules: Rules, replacesNull: boolean): (data: TypedValue) => TypedValue {
  const [excluded, included] = [new Set<Value>(rules.exclude), new Set<Value>(rules.include)]
  const renames = new Map<Value, string>(rules.renames)
  const isKept = (name: Value): boolean => !excluded.has(name) && (included.size === 0 || included.has(name))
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
  const paths = [...rules.include, ...rules.renames.map(([old]) => old)].filter((name) => name.includes('.'))
  const maybeNested = [...rules.exclude, ...paths]
  return (data) => {
    for (const name of maybeNested) {
      if (!fieldOf(data.schema, data.value, name) && changeField(data, name, () => null) !== undefined)
        throw new RecordError(`The field ${name} is nested, where ReplaceField cannot reach it. MaskField can.`)
    }
    return replace(data)
  }
}
