import { type HttpNode, httpErrorOf } from '@gregor/http'
import type { ChildExitError } from '@gregor/jobs'
import { limitErrors, type QueryLimits } from '../query/limits.ts'
import { SqlError, type SqlErrorKind } from '../sql-error.ts'

export const statuses: Record<SqlErrorKind, number> = {
  syntax: 400,
  invalid: 400,
  'not-found': 404,
  forbidden: 403,
  unsupported: 400,
  limit: 422,
  unavailable: 503
}

const kinds: Partial<Record<number, SqlErrorKind>> = { 403: 'forbidden', 404: 'not-found', 413: 'limit' }

export function sqlErrorOf(error: unknown): SqlError {
  if (error instanceof SqlError) return error
  const { status, message } = httpErrorOf(error)
  return new SqlError(kinds[status] ?? (status >= 500 || status === 429 ? 'unavailable' : 'invalid'), message)
}

/**
 * Explains why a query's process has ended. The process's exit message is only logged, because it may contain host
 * paths.
 */
export function exitFailure(node: HttpNode, exit: ChildExitError, limits: Pick<QueryLimits, 'memoryBytes'>): SqlError {
  if (exit.reason === 'memory') return limitErrors.memory(limits)
  if (exit.reason === 'crashed') node.logger.warn({ reason: exit.message }, 'The process of an SQL query crashed')
  return new SqlError(
    'unavailable',
    `The query's process ended unexpectedly. Check broker ${node.nodeId}'s logs for the cause.`
  )
}
