import { sizeText } from '@gregor/base/format'
import { SqlError } from '../sql-error.ts'

export interface QueryLimits {
  readonly readBytes: number
  readonly memoryBytes: number
}

/** Sorted or grouped rows can be larger than the compressed records that they come from. */
export const spillBytesOf = ({ readBytes }: QueryLimits): number => 2 * readBytes

const NARROW = 'Filter by _timestamp, _partition or _offset'

export const limitErrors = {
  read: ({ readBytes }: QueryLimits) =>
    new SqlError(
      'limit',
      `The query needs to read more than ${sizeText(readBytes)}. ${NARROW}, or raise sql.query.max.bytes.`
    ),
  spill: (limits: QueryLimits) =>
    new SqlError(
      'limit',
      `The query needs more than ${sizeText(spillBytesOf(limits))} of temporary files, which is twice sql.query.max.bytes. Sort or group fewer rows, or raise that setting.`
    ),
  memory: ({ memoryBytes }: Pick<QueryLimits, 'memoryBytes'>) =>
    new SqlError(
      'limit',
      `The query needs more than ${sizeText(memoryBytes)} of memory. Select fewer rows or columns, or raise sql.query.memory.max.bytes.`
    ),
  time: (timeoutMs: number) =>
    new SqlError(
      'limit',
      `The query did not finish within ${timeoutMs / 1000} s. ${NARROW}, or raise sql.query.timeout.ms.`
    ),
  concurrency: (count: number) =>
    new SqlError(
      'limit',
      `This broker is already running as many queries as sql.max.concurrent.queries allows (${count}). Try again, use another broker, or raise that setting.`
    )
}
