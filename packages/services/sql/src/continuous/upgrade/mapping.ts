/** Decides which of today's state tables gets the rows of each table that release 0.3.0 saved. */
import { isDeepStrictEqual } from 'node:util'
import { err, ok, type Result } from '@gregor/base'
import type { Plan, StateTable } from '../plan/plan.ts'
import type { QueryConfig } from '../query-config.ts'
import { type Checkpoint, layoutOf, type TableLayout } from '../run/checkpoint.ts'

type Saved = Checkpoint['state'][number]

export interface Move {
  /** The saved table, with the names that its columns have in `to`. */
  readonly from: StateTable
  /** Undefined if the saved table is empty, and has no successor. */
  readonly to: StateTable | undefined
  /** Whether 0.3.0 was still holding the rows back, so that they must pass through a step as new rows. */
  readonly isReplayed: boolean
}

const purposeOf = ({ name }: Pick<TableLayout, 'name'>): string => name.replace(/^state_\d+_/, '')
export const isCarried = (table: StateTable | undefined): boolean =>
  table !== undefined && purposeOf(table).startsWith('carried_')
const isLast = (state: readonly StateTable[], table: StateTable): boolean =>
  table === state.findLast(({ isOptional }) => !isOptional)

/** In a view, other tables can take the place of the one with the same purpose. */
const successors: Readonly<Record<string, readonly string[]>> = {
  groups: ['carried_groups'],
  distinct: ['carried_distinct'],
  top: ['carried_top'],
  window_rows: ['left_rows', 'right_rows'],
  waiting_rows: ['left_rows'],
  versions: ['right_rows']
}

/** A view now passes the groups of open windows on to later stages. Release 0.3.0 did so when a window closed. */
export const passesWindowsOn = (state: readonly StateTable[], table: StateTable): boolean =>
  purposeOf(table) === 'groups' && table.aging !== undefined && !isLast(state, table)

/** Returns a move for each saved table, in the saved order, or the reason if a saved row has no place. */
export function movesOf(
  { kind, select }: Pick<QueryConfig, 'kind' | 'select'>,
  plan: Plan,
  saved: readonly Saved[]
): Result<Move[], string> {
  const { state } = plan
  const isView = kind === 'view'
  const ordered = isView ? inPlanOrder(saved, plan, select) : saved
  if (ordered === undefined) return err('its saved tables cannot be told apart')
  const isLeftJoin = isView && saved.some((table) => purposeOf(table) === 'matched')
  // The table after a carried one has the results of the records that are retained from now on.
  const free = new Set(state.filter((_, index) => !isCarried(state[index - 1])))
  const moves: Move[] = []
  for (const old of ordered) {
    const purpose = purposeOf(old)
    const purposes = [purpose, ...(isView ? (successors[purpose] ?? []) : [])]
    const to = [...free].find((table) => purposes.includes(purposeOf(table)) && fits(savedAs(old, table), old))
    if (to === undefined) {
      if (old.rows > 0) return err(`its table ${purpose} lacks what is needed today`)
      moves.push({ from: unnamed(old), to, isReplayed: false })
      continue
    }
    free.delete(to)
    const wasHeld = /^(?:window|session|waiting)_rows$/.test(purpose) || (isLeftJoin && purpose === 'left_rows')
    moves.push({ from: savedAs(old, to), to, isReplayed: isView && (wasHeld || passesWindowsOn(state, to)) })
  }
  const indexOf = ({ from }: Move): number => saved.findIndex(({ name }) => name === from.name)
  moves.sort((a, b) => indexOf(a) - indexOf(b))
  return lacksWindows(state, moves) ? err('its result depends on windows that have left the state') : ok(moves)
}

const fits = (table: StateTable, { name, types, key }: Saved): boolean =>
  isDeepStrictEqual(layoutOf(table), { name, types, key })

function savedAs({ name }: Saved, { columns, key, aging }: StateTable): StateTable {
  const table = { name, columns, key, changedKeys: '' }
  const ids = aging?.versionKey
  if (purposeOf(table) !== 'versions' || ids === undefined) return table
  // A view's versions had no row id. Their key was the join key and the time, as a stream's still is.
  const own = columns.slice(1)
  const first = own.filter((column) => ids.includes(column.name))
  return { ...table, columns: [...new Set([...first, ...own])], key: first.map((column) => column.name) }
}

const unnamed = ({ name, types, key }: Saved): StateTable => ({
  name,
  columns: types.map((type, index) => ({ name: `c${index}`, type })),
  key: key.map((index) => `c${index}`),
  changedKeys: ''
})

/**
 * Tables of the same layout are matched by their order. In a chain of joins with tables, 0.3.0 began with the last join,
 * and today's plan begins with the first. Returns undefined for other joins with tables that have such twins.
 */
function inPlanOrder(saved: readonly Saved[], plan: Plan, select: string): readonly Saved[] | undefined {
  if (!plan.shape.includes('join with a table')) return saved
  const formOf = (table: Saved): string => JSON.stringify([purposeOf(table), table.types, table.key])
  const twins = saved.filter((table) => saved.some((other) => other !== table && formOf(other) === formOf(table)))
  const purposes = new Set(twins.map(purposeOf))
  // The values of DISTINCT aggregates are above the joins.
  purposes.delete('distinct')
  if (purposes.size === 0) return saved
  const isChain =
    plan.inputs.filter(({ role }) => role === 'stream').length === 1 &&
    !plan.shape.includes('join of') &&
    !/\bunion\b/i.test(select)
  if (!isChain || purposes.size > 1 || !purposes.has('table')) return undefined
  return [
    ...saved.filter((table) => purposeOf(table) === 'table').toReversed(),
    ...saved.filter((table) => purposeOf(table) !== 'table')
  ]
}

/** Whether a stage would miss windows: closed ones that it ranks again, or carried ones that never reach it. */
function lacksWindows(state: readonly StateTable[], moves: readonly Move[]): boolean {
  const firstReplayed = Math.min(...moves.map(({ to, isReplayed }) => (isReplayed ? state.indexOf(to!) : Infinity)))
  return moves.some(({ to }) => {
    if (to === undefined) return false
    const index = state.indexOf(to)
    if (purposeOf(to) === 'carried_groups')
      return state[index + 1]!.aging !== undefined && !isLast(state, state[index + 1]!)
    return purposeOf(to) === 'top' && index > firstReplayed && !state.slice(0, index).some(isCarried)
  })
}
