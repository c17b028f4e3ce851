import type { TaskReport } from '@gregor/jobs'
import type { PlanInput, StateTable } from '../plan/plan.ts'
import type { Ledger } from '../replay/ledger.ts'
import type { Horizon } from './horizon.ts'
import type { ReadTrail } from './read-trail.ts'

/** State rows have JSON arrays as keys, so a checkpoint key cannot collide with them. */
export const checkpointKey = (task: number): string => `checkpoint ${task}`

export interface SavedPartition extends Partial<ReadTrail> {
  readonly topic: string
  readonly role: PlanInput['role']
  readonly topicId: string
  readonly partition: number
  readonly offset: number
  readonly newestMs: number | null
}

/** The last record that each commit writes to the state topic. */
export interface Checkpoint extends Ledger {
  /** The version of this record and of the state rows. */
  readonly version: 1
  /** The `build` of the definition to which the state belongs. */
  readonly build?: string | undefined
  /** The records of the state topic before this offset belong to earlier definitions. */
  readonly stateFrom?: number | undefined
  /** Only in the checkpoint that switches a view to a new build: what the switch wrote. */
  readonly rebuilt?: string | undefined
  readonly partitions: readonly SavedPartition[]
  readonly watermarkMs: number | null
  /** Only for a view whose state ages. See `horizonOf`. */
  readonly horizon?: Horizon
  /** What the job's status shows while the task is not running. */
  readonly figures?: TaskReport['details']
  readonly state: readonly (TableLayout & { readonly rows: number })[]
  /** The rows of the optional table. It is not in `state`, because release 0.3.0 requires exactly its own tables there. */
  readonly optionalRows?: number | undefined
}

export interface TableLayout {
  readonly name: string
  readonly types: readonly string[]
  /** The indexes of the key columns. */
  readonly key: readonly number[]
}

export const layoutOf = ({ name, columns, key }: StateTable): TableLayout => ({
  name,
  types: columns.filter(({ isOptional }) => !isOptional).map(({ type }) => type),
  key: key.map((wanted) => columns.findIndex((column) => column.name === wanted))
})

export function parseCheckpoint(text: string): Checkpoint {
  const checkpoint = JSON.parse(text) as Checkpoint
  if (checkpoint.version === 1) return checkpoint
  throw new Error("The query's state was written by a newer version of Gregor. Upgrade this broker.")
}

export function hasLayout(checkpoint: Checkpoint, state: readonly StateTable[]): boolean {
  const saved = checkpoint.state.map(({ name, types, key }) => ({ name, types, key }))
  return JSON.stringify(saved) === JSON.stringify(state.filter(({ isOptional }) => !isOptional).map(layoutOf))
}

/** Returns the part of a checkpoint that describes tables with these numbers of rows. */
export const savedState = (
  state: readonly StateTable[],
  rows: readonly (number | undefined)[]
): Pick<Checkpoint, 'state' | 'optionalRows'> => ({
  state: state.flatMap((table, index) => (table.isOptional ? [] : { ...layoutOf(table), rows: rows[index] ?? 0 })),
  optionalRows: rows[state.findIndex(({ isOptional }) => isOptional)]
})

/** The number of rows of each table. That of the optional table may be unknown. */
export const savedRows = ({ state, optionalRows }: Checkpoint): (number | undefined)[] => [
  ...state.map(({ rows }) => rows),
  optionalRows
]

/** Release 0.3.0 saved no horizon, and deleted the state of each window that the watermark had passed. */
export const horizonOf = (checkpoint: Checkpoint | undefined): Horizon =>
  checkpoint?.horizon ?? { timeMs: checkpoint?.watermarkMs ?? null, marks: [] }

export const finiteOrNull = (timeMs: number): number | null => (Number.isFinite(timeMs) ? timeMs : null)
