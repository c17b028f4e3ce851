import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll } from '@jest/globals'
import {
  Config,
  type Plugin,
  type RejectedRecord,
  type SinkContext,
  type TableState
} from '../../../packages/services/connect/src/kit/index.ts'
import { openGuard } from '../../../packages/services/connect/src/safety/io/guard.ts'

export interface ContextOptions extends Partial<
  Pick<SinkContext, 'name' | 'id' | 'task' | 'taskCount' | 'history' | 'sourceTables'>
> {
  /** `connect.file.roots`. Defaults to the system's temporary directory. */
  readonly roots?: readonly string[]
  /** Pass the same map to a task and its successor. */
  readonly state?: Map<string, string>
  /** If true, `reject` collects records, as with `errors.tolerance=all`. Otherwise, it fails with the error. */
  readonly tolerates?: boolean
}

export interface TestContext extends SinkContext {
  readonly details: Record<string, string | number | null>
  readonly tables: Map<string, TableState>
  readonly rejected: { readonly record: RejectedRecord; readonly error: Error }[]
  /** Aborts `stopping`. */
  stop(): void
}

/** Many tests never stop their contexts, so the directories are removed at the end of the test file. */
const directories: string[] = []
afterAll(() => {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true })
})

function createDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'gregor-task-'))
  directories.push(directory)
  return directory
}

function noTopics(): never {
  throw new Error('The test has given the context no topics.')
}

/** Returns a context for running a source or a sink without a broker. */
export function testContext(
  plugin: Pick<Plugin, 'keys'>,
  given: Readonly<Record<string, string>>,
  { roots = [tmpdir()], state = new Map(), tolerates = false, ...identity }: ContextOptions = {}
): TestContext {
  const stop = new AbortController()
  const details: TestContext['details'] = {}
  const tables: TestContext['tables'] = new Map()
  const rejected: TestContext['rejected'] = []
  let directory: string | undefined
  return {
    name: 'test',
    id: 'first',
    task: 0,
    taskCount: 1,
    history: { bounds: noTopics, read: noTopics },
    sourceTables: async () => [],
    ...identity,
    config: new Config(new Map(Object.entries(given)), plugin.keys),
    guard: openGuard({
      allowedHosts: [],
      isLoopbackOnly: true,
      clusterAddresses: [],
      fileRoots: roots,
      closedDirectories: []
    }),
    clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
    pause: (delayMs, signal = stop.signal) => sleep(delayMs, undefined, { signal }).catch(() => sleep(0)),
    stopping: stop.signal,
    get directory() {
      return (directory ??= createDirectory())
    },
    details,
    report: (more) => void Object.assign(details, more),
    tables,
    reportTable: (name, table) => void (table === null ? tables.delete(name) : tables.set(name, table)),
    rejected,
    reject: async (record, error) => {
      if (!tolerates) throw error
      rejected.push({ record, error })
    },
    state: {
      get: (key) => state.get(key),
      put: async (entries) => {
        for (const [key, value] of entries) {
          if (value === null) state.delete(key)
          else state.set(key, value)
        }
      }
    },
    stop: () => stop.abort()
  }
}
