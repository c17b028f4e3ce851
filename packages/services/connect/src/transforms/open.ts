import { RecordError } from '@gregor/data'
import type { Config, ConnectRecord } from '../kit/index.ts'
import { membersOf, predicateFamily, transformFamily } from './catalog.ts'

/** Returns the transform chain for a validated config. The chain returns null if a transform drops the record. */
export function openTransforms({ given }: Config): <Record extends ConnectRecord>(record: Record) => Record | null {
  const predicates = new Map(
    membersOf(predicateFamily, given).map(({ alias, definition, config }) => [alias, definition!.open(config)])
  )
  const steps = membersOf(transformFamily, given).map(({ alias, definition, config }) => ({
    alias,
    transform: definition!.open(config),
    selects: predicates.get(config.optional('predicate') ?? ''),
    isNegated: config.boolean('negate')
  }))
  return <Record extends ConnectRecord>(record: Record) => {
    let current: ConnectRecord | null = record
    for (const { alias, transform, selects, isNegated } of steps) {
      if (selects?.(current) === isNegated) continue
      try {
        current = transform(current)
      } catch (error) {
        throw error instanceof RecordError ? new RecordError(`Transform ${alias} failed. ${error.message}`) : error
      }
      if (current === null) return null
    }
    return current as Record
  }
}
