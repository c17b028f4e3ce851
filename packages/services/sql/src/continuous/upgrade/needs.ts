import type { Column } from '../../engine/database.ts'
import { parseType, scalarsOf } from '../../engine/types.ts'
import type { Plan, PlanInput } from '../plan/plan.ts'
import type { Migration, QueryKind } from '../query-config.ts'
import { feedsState } from '../rebuild/meaning.ts'
import { type Checkpoint, hasLayout } from '../run/checkpoint.ts'
import { keyColumnsOf } from '../run/tables.ts'
import { passesWindowsOn } from './mapping.ts'
import { hadAmbiguousKeys } from './record-keys.ts'
import type { UpgradedTable } from './tables.ts'

const has = (type: string) => (column: Column) => scalarsOf(parseType(column.type)).includes(type)

const because = (reason: string): string => `Release 0.3.0 ${reason}, so the query has to be migrated.`

/** Returns undefined if the query can continue with its state, and save it in a form that 0.3.0 reads. */
export function migrationOf(
  kind: QueryKind,
  plan: Plan,
  tables: readonly UpgradedTable[],
  checkpoint: Checkpoint | undefined
): Migration | undefined {
  const kept = plan.inputs.filter((input) => kind === 'view' || feedsState(plan, input))
  const stateKeys = plan.state.flatMap(keyColumnsOf)
  const outputKey = kind === 'view' ? keyColumnsOf(plan.output) : []
  const changes = kept.flatMap((input) => textChangeOf(input, tables, [...stateKeys, ...outputKey]) ?? [])
  if (changes.length > 0) return changes.find(({ obstacle }) => obstacle) ?? changes[0]
  const hasState = plan.state.some(({ isOptional }) => !isOptional)
  if (checkpoint === undefined) return hasState ? { reason: because('saved no state for it') } : undefined
  if (!hasLayout(checkpoint, plan.state) || plan.state.some((table) => passesWindowsOn(plan.state, table)))
    return { reason: because('kept another kind of state for it') }
  if ((kind === 'view' && hadAmbiguousKeys(plan.output)) || stateKeys.some(has('INTERVAL')))
    return { reason: because('could give different rows the same key') }
  if (kept.some(({ table }) => table.envelope !== undefined))
    return { reason: because('ignored truncations and unchanged large values in change events') }
  return undefined
}

function textChangeOf(input: PlanInput, tables: readonly UpgradedTable[], keys: Column[]): Migration | undefined {
  const { topic, schemas } = input.table
  const { hasNewKeyText, hasNewValueText } = tables.find(({ table }) => table.topic === topic)!
  const reads = (wanted: string): boolean => input.columns.some(({ name }) => name === wanted)
  // Records that carry their schema are JSON already, so only the columns of their payload are printed.
  const isCarried = schemas === 'connect'
  const printsValue = !isCarried && reads('_value')
  const printsColumn = input.columns.some((column) => has('JSON')(column) && !(isCarried && column.name === 'schema'))
  const inKey = hasNewKeyText === true && reads('_key')
  if (!inKey && !(hasNewValueText && (printsValue || printsColumn))) return undefined
  const reason = because(`printed the ${inKey ? 'keys' : 'values'} of ${topic} as other JSON text`)
  const identifiesRows = inKey || printsValue || keys.some(has('JSON'))
  return identifiesRows ? { reason, obstacle: 'that text identifies its rows' } : { reason }
}
