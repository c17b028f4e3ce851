import { httpErrorOf } from '@gregor/http'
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
