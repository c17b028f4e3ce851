import { SqlError } from '../sql-error.ts'
import type { Query } from '../syntax/tree.ts'
import type { TextRows } from './engine.ts'
import type { Guesses } from './guesses.ts'

/** A result of up to this many characters is sent only when it is complete. */
const HELD_LENGTH_MAX = 4 << 20
/** For a longer result, this much of each topic is examined first. It delays the first row by a few seconds at most. */
const LOOK_AHEAD_BYTES_MAX = 256 << 20

/** Thrown before any row is passed on, if the query must run again with other columns. */
export class ColumnsChanged extends Error {}

/** Passes on the rows of a query when its inferred columns have proved right for the records that it reads. */
export async function* guardedRows(
  stream: AsyncIterable<TextRows>,
  guesses: Guesses,
  query: Query
): AsyncGenerator<TextRows> {
  let held: TextRows[] | undefined = []
  let [length, count] = [0, 0]
  const release = async (): Promise<TextRows[]> => {
    const rows = held
    if (rows === undefined) return []
    held = undefined
    if (await guesses.revise()) throw new ColumnsChanged()
    return rows
  }
  try {
    for await (const rows of stream) {
      if (held === undefined) {
        const change = guesses.widen()
        if (change !== undefined) throw tooLate(change)
        yield rows
        continue
      }
      held.push(rows)
      count += rows.count
      if ((length += rows.text.length) < HELD_LENGTH_MAX) continue
      await guesses.lookAhead((2 * limitOf(query)) / count, LOOK_AHEAD_BYTES_MAX)
      yield* await release()
    }
  } catch (error) {
    // A value that was read as NULL, or with too narrow a type, may have caused the failure.
    yield* await release()
    throw error
  }
  const change = held === undefined ? guesses.widen() : undefined
  if (change !== undefined) throw tooLate(change)
  yield* await release()
}

const tooLate = (change: string): SqlError =>
  new SqlError(
    'invalid',
    `${change}, but rows with the earlier columns were already sent, so the result is incomplete. Declare the columns with CREATE TABLE, or read fewer records.`
  )

function limitOf({ modifiers }: Query): number {
  const limit = modifiers.find((modifier) => modifier.type === 'LIMIT_MODIFIER')?.limit
  return limit?.class === 'CONSTANT' ? Number(limit.literal.text) || Infinity : Infinity
}
