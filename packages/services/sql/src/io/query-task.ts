// The entry point of the process that runs the tasks of one continuous query.
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { TaskContext } from '@gregor/jobs'
import { serveJob } from '@gregor/jobs/child'
import type { QueryConfig } from '../continuous/query-config.ts'
import { runQueryTask } from '../continuous/run/task.ts'
import { DuckDatabase } from './duckdb.ts'

/** The rest of the limit is for Node, fetched records, results and the allocations that DuckDB does not count. */
const ENGINE_MEMORY_SHARE = 0.45

serveJob<QueryConfig>((context) => runQueryTask(context, () => openDatabase(context)))

async function openDatabase({
  job,
  directory: parent,
  memoryBytes: processBytes
}: TaskContext<QueryConfig>): Promise<DuckDatabase> {
  const memoryBytes = (processBytes * ENGINE_MEMORY_SHARE) / job.taskCount
  if (!job.config.hasState) return DuckDatabase.open({ memoryBytes })
  const directory = join(parent, 'state')
  const open = async (): Promise<DuckDatabase> => {
    await mkdir(directory, { recursive: true, mode: 0o700 })
    await rm(join(directory, 'cache.duckdb.tmp'), { recursive: true, force: true })
    return DuckDatabase.open({ file: join(directory, 'cache.duckdb'), memoryBytes })
  }
  return open().catch(async () => {
    // The file is only a cache. It may be damaged, or come from another version of DuckDB.
    await rm(directory, { recursive: true, force: true })
    return open()
  })
}
