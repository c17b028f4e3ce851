import { RecordError } from '@gregor/data'
import { OrderError } from '../../kit/index.ts'
import type { Database, RowSet } from './database.ts'
import { Alterations } from './evolution/alterations.ts'
import type { Facts } from './facts.ts'
import type { Change } from './rows/changes.ts'
import type { Step } from './rows/merge.ts'

const WIDE_LENGTH = 255

export interface Refused {
  readonly database: Database
  readonly facts: Facts | undefined
  readonly connector: string
  readonly changes: readonly Change[]
  readonly steps: readonly Step[]
}

/** Returns the error that says how the refused changes can be written. Call this after the rollback. */
export async function withRemedy(error: RecordError, refused: Refused): Promise<RecordError> {
  const { code, errno, sqlState = code } = (error.cause ?? {}) as { code?: string; errno?: number; sqlState?: string }
  const sets = refused.steps.flatMap((step) => ('set' in step ? step.set : []))
  // Only a single record's error is shown.
  if (refused.changes.length > 2 || sets.length === 0) return error
  if (sqlState === '22001') return withWidening(error, refused.database, sets.at(-1)!)
  // In MySQL, an upsert finds a collision with a subquery, and it may also be one between two spellings of a key.
  const isCollision = code === '23505' || (errno === 1242 && sets[0]!.table.uniqueKeys.length > 1)
  return isCollision ? asCollision(error, refused) : error
}

/** A schema has no lengths, so the sink cannot know whether the source's column has grown or the limit is intended. */
async function withWidening(error: RecordError, database: Database, { table, rows }: RowSet): Promise<RecordError> {
  const alterations = await Alterations.of(database, table.name)
  for (const [at, { name }] of table.columns.entries()) {
    const limit = /^(?:character varying|character|varchar|char)\((\d+)\)$/.exec(
      alterations.columns.get(name)?.type ?? ''
    )
    const length = Array.from(rows[0]![at] ?? '').length
    if (limit === null || length <= Number(limit[1])) continue
    const type = database.engine === 'postgres' || length > WIDE_LENGTH ? 'text' : `varchar(${WIDE_LENGTH})`
    const sql = alterations.retype(name, type === 'text' && database.engine === 'mysql' ? 'longtext' : type)
    return new RecordError(`${error.message.replace(/\. To store it.*/s, '')}. To store it, run: ${sql}`, {
      cause: error
    })
  }
  return error
}

/** In a copy, the other row is usually the outdated one. Its change is in another partition, or it awaits removal. */
async function asCollision(error: RecordError, { facts, connector, changes }: Refused): Promise<RecordError> {
  const { feed, read } = changes[0]!
  const known = ((await facts?.about(connector, ['route', 'read'])) ?? []).filter(({ topic }) => topic === feed.topic)
  const reads = known.filter((fact) => fact.kind === 'read')
  const isAwaited = reads.some(({ range }) => range.starts.some((start) => start > 0))
  const isFirstRead = read !== undefined && reads.length > 0 && !isAwaited
  if (isFirstRead || known.every(({ source }) => source === '')) return error
  const advice = 'If the source no longer has the row that holds this value, delete that row from the copy'
  return Object.assign(new OrderError(`${error.message.replace(/\.$/, '')}. ${advice}`, { cause: error }), {
    isAwaited
  })
}
