import { onAbort } from '@gregor/base'
import type { HttpNode, Part } from '@gregor/http'
import { ChildExitError, startChild } from '@gregor/jobs'
import type { FollowRequest } from '../../continuous/calls.ts'
import { entryFile } from '../../io/entry-files.ts'
import type { QueryFailure } from '../../response-lines.ts'
import { SqlError } from '../../sql-error.ts'
import { exitFailure } from '../failures.ts'
import type { QueryRun } from '../query-processes.ts'
import { tableHandlers } from '../table-handlers.ts'
import { runHandlers } from './run-handlers.ts'

/** Runs each `follow=true` request in a process of its own. These requests do not use the slots of other queries. */
class FollowedQueries {
  readonly #node: HttpNode
  #running = 0

  constructor(node: HttpNode) {
    this.#node = node
  }

  /** Runs until the client disconnects or the query fails. */
  async run({ caller, sql, signal, write }: Omit<QueryRun, 'usesPushdown'>): Promise<QueryFailure | undefined> {
    const node = this.#node
    const countMax = node.config.values['sql.max.followed.queries']
    if (this.#running >= countMax) {
      const problem = `This broker is already following as many queries as sql.max.followed.queries allows (${countMax})`
      throw new SqlError('limit', `${problem}. Stop one of those queries, use another broker, or raise that setting.`)
    }
    const memoryBytes = node.config.values['sql.query.memory.max.bytes']
    const handlers = { ...tableHandlers(node, caller), ...runHandlers(node, caller), lines: write }
    const child = startChild({
      entry: entryFile('follow-process'),
      caller,
      clientId: 'gregor-sql',
      handlers,
      memoryBytes
    })
    const forgets = [signal, node.stopping].map((ending) => onAbort(ending, () => void child.kill()))
    this.#running++
    try {
      return (await child.call('follow', { sql, memoryBytes } satisfies FollowRequest)) as QueryFailure
    } catch (error) {
      throw error instanceof ChildExitError ? exitFailure(node, error, { memoryBytes }) : error
    } finally {
      this.#running--
      for (const forget of forgets) forget()
      await child.kill()
    }
  }
}

const part: Part<FollowedQueries> = { open: (node) => new FollowedQueries(node) }

export const followedQueriesOf = (node: HttpNode): FollowedQueries => node.part(part)
