import { fieldOf, RecordError, type TypedValue } from '@gregor/data'
import type { Config, ConnectRecord, Problem } from '../kit/index.ts'
import { columnOf, isChangeEvent, isColumn } from './change-events.ts'
import { openSteps } from './open.ts'

/**
 * Finds the fields that a transform should hide or rename, but that no record has. Such a name is mistyped, and the
 * field that was meant would pass. `samples` has a record of each shape that the source writes.
 */
export function unusedFields(config: Config, samples: readonly ConnectRecord[]): Problem[] {
  const problems: Problem[] = []
  let records = samples
  for (const { prefix, definition, config: own, transform, isSelected } of openSteps(config)) {
    // The shapes that come out of such a transform depend on the data.
    if (definition!.replacesRow) break
    const isKey = definition!.className.endsWith('$Key')
    const parts = records
      .filter(isSelected)
      .map((record) =>
        isKey ? { schema: record.keySchema, value: record.key } : { schema: record.valueSchema, value: record.value }
      )
    for (const [key, names] of Object.entries(definition!.namedFields?.(own) ?? {})) {
      const unused = names.filter((name) => parts.length > 0 && !parts.some((part) => hasField(part, name)))
      const message = `No table has ${unused.join(' or ')} in its ${isKey ? 'key' : 'records'}, so the transform would have no effect. Names are case-sensitive.`
      if (unused.length > 0) problems.push({ key: prefix + key, message })
    }
    records = records.flatMap((record) => {
      try {
        return isSelected(record) ? (transform(record) ?? []) : record
      } catch (error) {
        if (error instanceof RecordError) return []
        throw error
      }
    })
  }
  return problems
}

function hasField(data: TypedValue, name: string): boolean {
  if (isChangeEvent(data) && isColumn(name)) return hasField(fieldOf(data.schema, data.value, 'after')!, columnOf(name))
  return [name, name.split('.')[0]!].some((one) => fieldOf(data.schema, data.value, one) !== undefined)
}
