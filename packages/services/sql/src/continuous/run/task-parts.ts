import type { TaskContext } from '@gregor/jobs'
import type { AppendableDatabase } from '../../engine/database.ts'
import type { QueryEngine } from '../../query/engine.ts'
import type { QueryLimits } from '../../query/limits.ts'
import type { QueryConfig } from '../query-config.ts'
import type { Committer } from './committer.ts'

export type QueryContext = TaskContext<QueryConfig>

/** What the served query and a build share. */
export interface TaskParts {
  readonly committer: Committer
  /** The database for a `build` starts empty. */
  readonly openDatabase: (use: 'state' | 'build') => Promise<AppendableDatabase>
  /** Opens an empty database for one-time queries. Only one can be open. */
  readonly openEngine: () => Promise<{ engine: QueryEngine; limits: QueryLimits; timeoutMs: number }>
}
