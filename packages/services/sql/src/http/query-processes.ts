import { onAbort, pause, type Timer } from '@gregor/base'
import type { Caller, HttpNode, Part } from '@gregor/http'
import { type Child, ChildExitError, startChild } from '@gregor/jobs'
import { entryFile } from '../io/entry-files.ts'
import { SpillDirectories, type SpillDirectory } from '../io/spill-directories.ts'
import { sqlMetrics } from '../metrics.ts'
import { diskShareOf, limitErrors, type QueryLimits } from '../query/limits.ts'
import type { StatementRequest } from '../query/statement.ts'
import type { QueryFailure } from '../response-lines.ts'
import { statementHandlers } from './continuous/statement-handlers.ts'
import { exitFailure } from './failures.ts'
import { tableHandlers } from './table-handlers.ts'

const IDLE_MS = 30_000
/** A query waits this long for a free slot, so that a burst of short queries does not fail. */
const QUEUE_MS = 5000
const QUEUE_POLL_MS = 20
/** Freed memory is rarely returned to the system, and would count against the next query's limit. */
const REUSE_MEMORY_SHARE = 0.5

export interface QueryRun {
  readonly caller: Caller
  readonly sql: string
  readonly usesPushdown: boolean
  /** Aborting this signal terminates the query's process. */
  readonly signal: AbortSignal
  /** Resolves when the client can take more data. */
  readonly write: (lines: Buffer) => Promise<void>
}

interface QueryProcess {
  readonly child: Child
  /** A process serves only one principal from one address, so nothing in its memory can reach another caller. */
  readonly owner: string
  write?: QueryRun['write'] | undefined
  idleTimer?: Timer
}

/** Runs each query in a child process, and enforces the limits on time, memory and concurrency. */
class QueryProcesses {
  readonly #node: HttpNode
  readonly #spills: SpillDirectories
  /** The process that has been idle the longest comes first. */
  readonly #idle = new Set<QueryProcess>()
  #running = 0

  constructor(node: HttpNode) {
    this.#node = node
    this.#spills = new SpillDirectories(node.cacheDirectory, node.logger)
  }

  /** If the process reports a failure, resolves with that failure. Other failures are thrown. */
  async run(query: QueryRun): Promise<QueryFailure | undefined> {
    const { clock, scheduler, config } = this.#node
    const countMax = config.values['sql.max.concurrent.queries']
    for (const deadlineMs = clock.monotonicMs() + QUEUE_MS; this.#running >= countMax;) {
      if (clock.monotonicMs() > deadlineMs) throw limitErrors.concurrency(countMax)
      await pause(scheduler, QUEUE_POLL_MS, query.signal)
      query.signal.throwIfAborted()
    }
    this.#count(1)
    const spillDirectory = await this.#spills.next()
    try {
      return await this.#runInProcess(query, spillDirectory)
    } finally {
      await this.#spills.remove(spillDirectory.path)
      this.#count(-1)
    }
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#idle, (process) => this.#end(process)))
  }

  #count(change: number): void {
    this.#node.metrics.gauge(sqlMetrics.running).set((this.#running += change))
  }

  async #runInProcess(
    { caller, sql, usesPushdown, signal, write }: QueryRun,
    { path: spillDirectory, freeBytes }: SpillDirectory
  ): Promise<QueryFailure | undefined> {
    const { values } = this.#node.config
    const timeoutMs = values['sql.query.timeout.ms']
    const limits = {
      readBytes: values['sql.query.max.bytes'],
      memoryBytes: values['sql.query.memory.max.bytes'],
      diskBytes: diskShareOf(freeBytes, values['log.dir.reserved.bytes'], values['sql.max.concurrent.queries'])
    }
    const process = this.#take(caller, limits)
    const { child } = process
    let isLate = false
    let isEnding = false
    const end = (): void => {
      isEnding = true
      void child.kill()
    }
    const timer = this.#node.scheduler.after(timeoutMs, () => {
      isLate = true
      end()
    })
    const forget = onAbort(signal, end)
    process.write = write
    try {
      const request: StatementRequest = { sql, limits, spillDirectory, usesPushdown }
      const failure = (await child.call('run', request)) as QueryFailure | undefined
      isEnding ||= failure?.kind === 'limit' || child.residentBytes > limits.memoryBytes * REUSE_MEMORY_SHARE
      return failure
    } catch (error) {
      isEnding = true
      if (isLate) throw limitErrors.time(timeoutMs)
      throw error instanceof ChildExitError ? exitFailure(this.#node, error, limits) : error
    } finally {
      timer.cancel()
      forget()
      process.write = undefined
      if (isEnding) await child.kill()
      else this.#keep(process)
    }
  }

  #take(caller: Caller, { memoryBytes }: QueryLimits): QueryProcess {
    const owner = `${caller.principal} ${caller.address}`
    const own = [...this.#idle].findLast((process) => process.owner === owner)
    if (own !== undefined) {
      own.idleTimer?.cancel()
      this.#idle.delete(own)
      own.child.actFor(caller)
      return own
    }
    const [oldest] = this.#idle
    if (oldest && this.#idle.size + this.#running > this.#node.config.values['sql.max.concurrent.queries'])
      void this.#end(oldest)
    const handlers = {
      ...tableHandlers(this.#node, caller),
      ...statementHandlers(this.#node, caller),
      lines: (lines: Buffer) => process.write?.(lines)
    }
    const child = startChild({
      entry: entryFile('query-process'),
      caller,
      clientId: 'gregor-sql',
      handlers,
      memoryBytes
    })
    const process: QueryProcess = { child, owner }
    void child.exited.then(() => this.#end(process))
    return process
  }

  #keep(process: QueryProcess): void {
    process.child.actFor(undefined)
    process.idleTimer = this.#node.scheduler.after(IDLE_MS, () => void this.#end(process))
    this.#idle.add(process)
  }

  #end(process: QueryProcess): Promise<void> {
    process.idleTimer?.cancel()
    this.#idle.delete(process)
    return process.child.kill()
  }
}

const part: Part<QueryProcesses> = { open: (node) => new QueryProcesses(node), close: (processes) => processes.close() }

export const queryProcessesOf = (node: HttpNode): QueryProcesses => node.part(part)
