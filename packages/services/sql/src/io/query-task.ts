// The entry point of the process that runs the tasks of one continuous query.
import { createHash } from 'node:crypto'
import { mkdir, readdir, rm, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { asError, entryFile } from '@gregor/base'
import type { TaskContext } from '@gregor/jobs'
import { serveJob } from '@gregor/jobs/child'
import { askToCompare } from '../continuous/compare/calls.ts'
import type { QueryConfig } from '../continuous/query-config.ts'
import type { TaskParts } from '../continuous/run/task-parts.ts'
import { runQueryTask } from '../continuous/run/task.ts'
import { diskShareOf } from '../query/limits.ts'
import { engineOptionsOf } from '../query/statement.ts'
import { DuckDatabase } from './duckdb.ts'
import { EngineThread } from './engine-thread.ts'

/** The rest of the limit is for Node, fetched records, results and the allocations that DuckDB does not count. */
const ENGINE_MEMORY_SHARE = 0.45

const SPILL_DIRECTORY = 'refresh'

/** Only refreshed views need this thread, and they have one task. */
let engineThread: EngineThread | undefined

serveJob<QueryConfig>(async (context) => {
  try {
    await runQueryTask(context, {
      openDatabase: (use) => openDatabase(context, use),
      openEngine: () => openEngine(context)
    })
  } catch (error) {
    // Damage to the rows on disk shows only when they are read. The next task restores them from the state topic.
    if (asError(error).message.includes('Corrupt database file')) await removeAllBut(context.directory, [])
    throw error
  }
})

async function removeAllBut(directory: string, kept: readonly string[]): Promise<void> {
  for (const name of await readdir(directory))
    if (!kept.includes(name)) await rm(join(directory, name), { recursive: true, force: true })
}

async function openEngine(context: TaskContext<QueryConfig>): ReturnType<TaskParts['openEngine']> {
  const { readBytes, timeoutMs, reservedBytes, queriesMax } = await askToCompare(context, 'sql.refreshLimits', null)
  const spillDirectory = join(context.directory, SPILL_DIRECTORY)
  await rm(spillDirectory, { recursive: true, force: true })
  const { bavail, bsize } = await statfs(context.directory)
  const limits = {
    readBytes,
    memoryBytes: context.memoryBytes,
    memoryConfig: 'gregor.jobs.memory.max.bytes',
    diskBytes: diskShareOf(bavail * bsize, reservedBytes, queriesMax)
  }
  engineThread ??= new EngineThread(entryFile(import.meta.url, 'engine-worker'))
  return { engine: await engineThread.open(engineOptionsOf(limits, spillDirectory)), limits, timeoutMs }
}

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
  const kept = use === 'state' && next !== undefined ? [state, 'build'] : [state, SPILL_DIRECTORY]
  await removeAllBut(parent, kept)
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
