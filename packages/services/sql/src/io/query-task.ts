// The entry point of the process that runs the tasks of one continuous query.
import { createHash } from 'node:crypto'
import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { TaskContext } from '@gregor/jobs'
import { serveJob } from '@gregor/jobs/child'
import type { QueryConfig } from '../continuous/query-config.ts'
import { runQueryTask } from '../continuous/run/task.ts'
import { DuckDatabase } from './duckdb.ts'

/** The rest of the limit is for Node, fetched records, results and the allocations that DuckDB does not count. */
const ENGINE_MEMORY_SHARE = 0.45

serveJob<QueryConfig>((context) => runQueryTask(context, (use) => openDatabase(context, use)))

async function openDatabase(
  { job, directory: parent, memoryBytes: processBytes }: TaskContext<QueryConfig>,
  use: 'state' | 'build'
): Promise<DuckDatabase> {
  const { hasState, next, build, select, tables } = job.config
  // During a build, the old and the new definition share the process.
  const memoryBytes = (processBytes * ENGINE_MEMORY_SHARE) / job.taskCount / (next === undefined ? 1 : 2)
  // The file's tables fit only the definition that created them.
  const state = `state-${createHash('sha256')
    .update(JSON.stringify([build, select, tables]))
    .digest('hex')
    .slice(0, 16)}`
  const kept = use === 'state' && next !== undefined ? [state, 'build'] : [state]
  for (const name of await readdir(parent))
    if (!kept.includes(name)) await rm(join(parent, name), { recursive: true, force: true })
  if (use === 'state' && !hasState) return DuckDatabase.open({ memoryBytes })
  const directory = join(parent, use === 'state' ? state : use)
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
