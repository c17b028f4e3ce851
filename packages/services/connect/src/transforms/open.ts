import { RecordError } from '@gregor/data'
import type { Config, ConnectRecord, TaskContext } from '../kit/index.ts'
import { membersOf, predicateFamily, transformFamily } from './catalog.ts'
import { similarFieldsKey } from './definition.ts'
import { NamedFields, partsOf } from './mistyped-fields.ts'

/** Opens each transform of a validated config. */
export function openSteps({ given }: Config) {
  const predicates = new Map(
    membersOf(predicateFamily, given).map(({ alias, definition, config }) => [alias, definition!.open(config)])
  )
  const members = membersOf(transformFamily, given)
  const keyFields = members
    .filter(({ definition }) => definition!.className.endsWith('ExtractField$Key'))
    .map(({ config }) => config.string('field'))
    .concat(given.get('key.field')?.trim() ?? [])
  return members.map((member) => {
    const { definition, config } = member
    const [selects, isNegated] = [predicates.get(config.optional('predicate') ?? ''), config.boolean('negate')]
    const isSelected = (record: ConnectRecord): boolean => selects?.(record) !== isNegated
    return { ...member, transform: definition!.open(config, keyFields), isSelected }
  })
}

/** If so, a source's dead letters must not contain the records as they were before the transforms. */
export const hidesValues = ({ given }: Config): boolean =>
  membersOf(transformFamily, given).some(({ definition, config }) => definition?.hidesValues?.(config))

type Step = ReturnType<typeof openSteps>[number]

const namedBy = ({ definition, config }: Step) => definition!.namedFields?.(config) ?? {}

function hiddenBy(step: Step): string[] {
  const { fields = [], exclude = [] } = namedBy(step)
  return [...fields, ...exclude]
}

/** Makes each step check the names in its config before it changes a record. */
function checkingNames(steps: readonly Step[], report: TaskContext['report']): Step[] {
  const covered = steps.flatMap(hiddenBy).flatMap(partsOf)
  const watched: NamedFields[] = []
  const show = (): void =>
    report({ unmatchedFields: watched.flatMap(({ unmatched }) => [...unmatched]).join(', ') || null })
  const checking = steps.map((step): Step => {
    const all = Object.values(namedBy(step)).flat()
    if (all.length === 0) return step
    const harmless = new Set([...covered, ...step.config.list(similarFieldsKey.name)])
    const names = new NamedFields(all, hiddenBy(step), harmless, show)
    const isKey = step.definition!.className.endsWith('$Key')
    watched.push(names)
    return {
      ...step,
      transform(record) {
        const { keySchema, key, valueSchema, value } = record
        names.check(isKey ? { schema: keySchema, value: key } : { schema: valueSchema, value })
        return step.transform(record)
      }
    }
  })
  if (watched.length > 0) show()
  return checking
}

/**
 * Returns the transform chain for a validated config. The chain returns null if a transform drops the record. Pass
 * `report` unless the fields that the config names have been checked in advance.
 */
export function openTransforms(
  config: Config,
  report?: TaskContext['report']
): <Record extends ConnectRecord>(record: Record) => Record | null {
  const steps = report ? checkingNames(openSteps(config), report) : openSteps(config)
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
