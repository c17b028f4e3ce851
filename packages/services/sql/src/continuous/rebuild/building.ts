import type { TaskReport } from '@gregor/jobs'
import type { NewRecord } from '@gregor/protocol'
import type { AppendableDatabase } from '../../engine/database.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import type { QueryContext } from '../run/task-parts.ts'
import type { HeldRows } from './held-rows.ts'

export interface Beside {
  /** The served definition. It must be stopped before the switch. */
  readonly old: { start(): void; stop(): Promise<void> }
  /** Adds details to the job's status. */
  readonly note: (details: TaskReport['details']) => void
}

export interface Building extends Beside {
  /** A context whose job has the new definition. */
  readonly context: QueryContext
  readonly database: AppendableDatabase
  readonly served: QueryContext['job']['config']
  readonly servedCheckpoint: () => Promise<Checkpoint | undefined>
}

/** The result of a build. Nothing of it has been written yet. */
export interface Built {
  readonly checkpoint: Checkpoint
  /** For a view, the name of a table with the `key` and `value` of each row. */
  readonly rows: string | undefined
  /** Undefined if the saved state stays. */
  readonly state: HeldRows | undefined
  readonly rejected: AsyncIterable<readonly NewRecord[]> | Iterable<readonly NewRecord[]>
}
