// The entry point of the process that runs one-off queries, one at a time.
import { entryFile } from '@gregor/base'
import { connectToBroker } from '@gregor/runtime/child'
import { answerStatement } from '../continuous/statements/answer.ts'
import type { Means } from '../continuous/statements/execute.ts'
import { isContinuousStatement } from '../continuous/statements/parse.ts'
import { engineOptionsOf, runStatement, type StatementRequest } from '../query/statement.ts'
import { DuckDatabase } from './duckdb.ts'
import { EngineThread } from './engine-thread.ts'

const engine = new EngineThread(entryFile(import.meta.url, 'engine-worker'))

function meansOf({ limits, spillDirectory, isDryRun }: StatementRequest): Means {
  const options = engineOptionsOf(limits, spillDirectory)
  return {
    limits,
    isDryRun,
    openEngine: () => engine.open(options),
    openScratch: () => DuckDatabase.open({ ...options, settings: {} })
  }
}

const bridge = connectToBroker({
  async run(request: StatementRequest) {
    const stop = new AbortController()
    const context = bridge.openContext(stop.signal)
    try {
      if (isContinuousStatement(request.sql))
        return await answerStatement(context, () => DuckDatabase.open(), request.sql, meansOf(request))
      return await runStatement(context, (options) => engine.open(options), request)
    } finally {
      stop.abort()
      context.cluster.close()
    }
  }
})
