import { asTyped, quoteText } from '../../engine/quote.ts'
import { SqlError } from '../../sql-error.ts'
import type { Id } from '../../syntax/analysis/relation.ts'
import type { PlanBuilder } from './builder.ts'
import { groupBy, matching } from './fragments.ts'
import { State } from './state.ts'

const NAME = /"(?:[^"]|"")+"|[^\s",]+/g

/** Splits the value of the option `key`. Returns undefined unless it is a list of names, which may be in double quotes. */
export function keyNamesOf(option: string): string[] | undefined {
  if (!/^\s*n(?:\s*,\s*n)*\s*$/.test(option.replaceAll(NAME, 'n'))) return undefined
  return option.match(NAME)!.map((name) => (name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name))
}

/** Returns the result columns that the option `key` names, in its order. */
export function chosenKey<Named extends { readonly name: string }>(option: string, columns: readonly Named[]): Named[] {
  return keyNamesOf(option)!.map((wanted, index, all) => {
    const isWanted = (name: string): boolean => name.toLowerCase() === wanted.toLowerCase()
    if (all.findIndex(isWanted) < index) throw new SqlError('invalid', `The option key names ${asTyped(wanted)} twice.`)
    const column = columns.find(({ name }) => isWanted(name))
    if (column !== undefined) return column
    const known = columns.map(({ name }) => asTyped(name)).join(', ')
    throw new SqlError(
      'invalid',
      `The option key names ${asTyped(wanted)}, which is not a column of the result. Add it to the select list, or choose from ${known}.`
    )
  })
}

/** The start of the error that stops a view. It does not quote the key, because more people see it than read the view. */
export const KEY_CONFLICT = 'Two rows of the view have the same value in the columns of the option key'

export const keyConflictText = (names: readonly string[]): string =>
  `${KEY_CONFLICT} (${names.map(asTyped).join(', ')}). Correct the input, or replace the view with a key that identifies a row.`

/** Makes a step fail if its `changes` would give two rows the same key. This is for keys that only the data makes unique. */
export function requireUnique(plan: PlanBuilder, changes: string, key: readonly Id[], names: readonly string[]): void {
  const count = plan.types.add('BIGINT')
  const state = new State(plan, 'record_keys', key, [count])
  const before = state.read(changes, key)
  const after = plan.table(
    `SELECT ${key.join(', ')}, sum(${count})::BIGINT AS ${count}
    FROM (FROM ${before} UNION ALL BY NAME SELECT ${key.join(', ')}, if(__old, -1, 1) AS ${count} FROM ${changes})${groupBy(key)}`
  )
  plan.step.push(
    `SELECT count(CASE WHEN ${count} > 1 THEN error(${quoteText(keyConflictText(names))}) END) FROM ${after}`
  )
  state.write(`(FROM ${after} WHERE ${count} > 0)`, matching(`(FROM ${after} WHERE ${count} = 0)`, before, key))
}
