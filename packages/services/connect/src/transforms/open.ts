import { RecordError } from '@gregor/data'
import type { Config, ConnectRecord } from '../kit/index.ts'
import { membersOf, predicateFamily, transformFamily } from './catalog.ts'

/** Opens each transform of a validated config. */
export function openSteps({ given }: Config) {
  const predicates = new Map(
    membersOf(predicateFamily, given).map(({ alias, definition, config }) => [alias, definition!.open(config)])
  )
  return membersOf(transformFamily, given).map((member) => {
    const { definition, config } = member
    const [selects, isNegated] = [predicates.get(config.optional('predicate') ?? ''), config.boolean('negate')]
    const isSelected = (record: ConnectRecord): boolean => selects?.(record) !== isNegated
    return { ...member, transform: definition!.open(config), isSelected }
  })
}

/** If so, a source's dead letters must not contain the records as they were before the transforms. */
export const hidesValues = ({ given }: Config): boolean =>
  membersOf(transformFamily, given).some(({ definition, config }) => definition?.hidesValues?.(config))

/** Returns the transform chain for a validated config. The chain returns null if a transform drops the record. */
export function openTransforms(config: Config): <Record extends ConnectRecord>(record: Record) => Record | null {
  const steps = openSteps(config)
  return <Record extends ConnectRecord>(record: Record) => {
    let current: ConnectRecord | null = record
    for (const { alias, transform, isSelected } of steps) {
      if (!isSelected(current)) continue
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
