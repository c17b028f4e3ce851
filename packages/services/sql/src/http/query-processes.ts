import { entryFile, onAbort } from '@gregor/base'
import type { Caller, HttpNode, Part } from '@gregor/http'
import { ChildError, ChildPool } from '@gregor/runtime/children'
import type { FollowRequest } from '../continuous/calls.ts'
import { SpillDirectories } from '../io/spill-directories.ts'
import { sqlMetrics } from '../metrics.ts'
import { diskShareOf, limitErrors } from '../query/limits.ts'
import type { StatementRequest } from '../query/statement.ts'
import type { QueryFailure } from '../response-lines.ts'
import { SqlError } from '../sql-error.ts'
import { runHandlers } from './continuous/run-handlers.ts'
import { statementHandlers } from './continuous/statement-handlers.ts'
import { declarationHandlers } from './declaration-handlers.ts'
import { StatementTimeout } from './statement-timeout.ts'
import { tableHandlers } from './table-handlers.ts'

const IDLE_MS = 30_000
/** A query waits this long for a free slot, so that a burst of short queries does not fail. */
const QUEUE_MS = 5000
/** Freed memory is rarely returned to the system, and would count against the next query's limit. */
const REUSE_MEMORY_SHARE = 0.5

export interface QueryRun {
  readonly caller: Caller
  readonly sql: string
  /** Aborting this signal terminates the query's process. */
  readonly signal: AbortSignal
  /** Resolves when the client can take more data. */
  readonly write: (lines: Buffer) => Promise<void>
}

/** Runs each query in a child process. A failure that the process reports is returned, and any other one is thrown. */
class QueryProcesses {
  readonly #node: HttpNode
  readonly #spills: SpillDirectories
  readonly #memoryBytes: number
  readonly #queries: ChildPool
  readonly #followed: ChildPool

  constructor(node: HttpNode) {
    const { values } = node.config
    this.#node = node
    this.#spills = new SpillDirectories(node.cacheDirectory, node.logger)
    this.#memoryBytes = values['sql.query.memory.max.bytes']
    const program = { clientId: 'gregor-sql', memoryBytes: this.#memoryBytes }
    this.#queries = new ChildPool(node.scheduler, {
      ...program,
      entry: entryFile(import.meta.url, '../io/query-process'),
      processesMax: values['sql.max.concurrent.queries'],
      waitMs: QUEUE_MS,
      timeoutMs: values['sql.query.timeout.ms'],
      idleMs: IDLE_MS
    })
    this.#followed = new ChildPool(node.scheduler, {
      ...program,
      entry: entryFile(import.meta.url, '../io/follow-process'),
      processesMax: values['sql.max.followed.queries'],
      waitMs: 0,
      timeoutMs: Infinity
    })
    node.metrics.onScrape(() => node.metrics.gauge(sqlMetrics.running).set(this.#queries.busyCount))
    // A followed query never finishes, so it would use up the grace period of the shutdown.
    onAbort(node.stopping, () => void this.#followed.close())
  }

  async run(
    { caller, sql, signal, write }: QueryRun,
    flags: Pick<StatementRequest, 'usesPushdown' | 'isDryRun'>
  ): Promise<QueryFailure | undefined> {
    const node = this.#node
    const { values } = node.config
    const [countMax, memoryBytes] = [values['sql.max.concurrent.queries'], this.#memoryBytes]
    const timeout = new StatementTimeout(sql)
    const handlers = {
      ...tableHandlers(node, caller),
      ...timeout.watching(statementHandlers(node, caller)),
      ...declarationHandlers(node, caller),
      lines: write
    }
    const owner = `${caller.principal} ${caller.address}`
    let spillDirectory: string | undefined
    try {
      return await this.#queries.run({ caller, handlers, owner, signal }, async (child) => {
        const { path, freeBytes } = await this.#spills.next()
        const diskBytes = diskShareOf(freeBytes, values['log.dir.reserved.bytes'], countMax)
        const limits = { readBytes: values['sql.query.max.bytes'], memoryBytes, diskBytes }
        spillDirectory = path
        const request: StatementRequest = { sql, limits, spillDirectory, ...flags }
        const failure = (await child.call('run', request)) as QueryFailure | undefined
        if (failure?.kind === 'limit' || child.residentBytes > memoryBytes * REUSE_MEMORY_SHARE) await child.kill()
        return failure
      })
    } catch (error) {
      if (error instanceof ChildError && error.reason === 'time') throw timeout.error(values['sql.query.timeout.ms'])
      throw this.#explained(error, signal, limitErrors.concurrency(countMax))
    } finally {
      if (spillDirectory !== undefined) await this.#spills.remove(spillDirectory)
    }
  }

  /** Runs until the client disconnects or the query fails. These queries do not use the slots of other queries. */
  async follow({ caller, sql, signal, write }: QueryRun): Promise<QueryFailure> {
    const node = this.#node
    const handlers = { ...tableHandlers(node, caller), ...runHandlers(node, caller), lines: write }
    const { values } = node.config
    const countMax = values['sql.max.followed.queries']
    const { path: spillDirectory, freeBytes } = await this.#spills.next()
    const spillBytesMax = diskShareOf(freeBytes, values['log.dir.reserved.bytes'], countMax)
    const request: FollowRequest = { sql, memoryBytes: this.#memoryBytes, spillDirectory, spillBytesMax }
    try {
      const use = { caller, handlers, signal }
      return (await this.#followed.run(use, (child) => child.call('follow', request))) as QueryFailure
    } catch (error) {
      throw this.#explained(error, signal, limitErrors.followed(countMax))
    } finally {
      await this.#spills.remove(spillDirectory)
    }
  }

  close(): Promise<void> {
    return this.#queries.close()
  }

  #explained(error: unknown, signal: AbortSignal, busy: SqlError): unknown {
    const { logger, nodeId, stopping } = this.#node
    if (!(error instanceof ChildError)) return error
    if (error.reason === 'busy') return busy
    if (error.reason === 'memory') return limitErrors.memory({ memoryBytes: this.#memoryBytes })
    // The message is only logged, because it may contain host paths.
    if (!signal.aborted && !stopping.aborted)
      logger.warn({ reason: error.message }, 'The process of an SQL query crashed')
    const message = `The query's process ended unexpectedly. Check broker ${nodeId}'s logs for the cause.`
    return new SqlError('unavailable', message)
  }
}

export const queryProcesses: Part<QueryProcesses> = {
  open: (node) => new QueryProcesses(node),
  close: (processes) => processes.close()
}
