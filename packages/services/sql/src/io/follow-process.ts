// The entry point of the process that serves one `follow=true` request. The broker stops the process when the client
// disconnects.
import { connectToBroker } from '@gregor/runtime/child'
import type { FollowRequest } from '../continuous/calls.ts'
import { followQuery } from '../continuous/run/follow.ts'
import { isOutOfMemory } from '../continuous/run/step-error.ts'
import { limitErrors } from '../query/limits.ts'
import { ResultWriter } from '../query/result-writer.ts'
import { failureOf } from '../query/statement.ts'
import { DuckDatabase } from './duckdb.ts'

/** The rest of the limit is for Node, fetched records and results. */
const ENGINE_MEMORY_SHARE = 0.5

const bridge = connectToBroker({
  async follow({ sql, memoryBytes, spillDirectory, spillBytesMax }: FollowRequest) {
    const writer = new ResultWriter((bytes) => bridge.call('lines', bytes))
    try {
      // There is no file, so the past windows of a view leave memory by spilling.
      const database = await DuckDatabase.open({
        memoryBytes: memoryBytes * ENGINE_MEMORY_SHARE,
        spillDirectory,
        spillBytesMax
      })
      return await followQuery(bridge, database, sql, (lines) => writer.write(lines))
    } catch (error) {
      const failure = failureOf(isOutOfMemory(error) ? limitErrors.memory({ memoryBytes }) : error, sql)
      return { ...failure, message: failure.message.replaceAll(spillDirectory, '(temporary directory)') }
    }
  }
})
