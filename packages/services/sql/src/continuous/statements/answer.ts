import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { lineOf, ResultWriter } from '../../query/result-writer.ts'
import { failureOf } from '../../query/statement.ts'
import type { QueryFailure } from '../../response-lines.ts'
import { executeStatement, type Means } from './execute.ts'

/** The counterpart of `runStatement` for the statements that manage continuous queries. */
export async function answerStatement(
  context: ChildContext,
  openDatabase: () => Promise<AppendableDatabase>,
  text: string,
  means: Means
): Promise<QueryFailure | undefined> {
  const startMs = context.clock.monotonicMs()
  const writer = new ResultWriter((bytes) => context.call('lines', bytes))
  const database = await openDatabase()
  try {
    const { columns, rows = [], ...summary } = await executeStatement(context, database, text, means)
    if (columns !== undefined) {
      writer.setColumns(columns)
      await writer.writeValues(rows)
    }
    const counts = { rows: writer.rows, recordsRead: 0, bytesRead: 0, badRecords: 0 }
    const elapsedMs = Math.round(context.clock.monotonicMs() - startMs)
    await writer.write(lineOf({ end: { ...counts, warnings: [], ...summary, elapsedMs } }))
    return undefined
  } catch (error) {
    return failureOf(error, text)
  } finally {
    database.close()
  }
}
