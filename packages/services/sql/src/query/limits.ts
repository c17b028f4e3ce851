import { sizeText } from '@gregor/base/format'
import { SqlError } from '../sql-error.ts'

export interface QueryLimits {
  readonly readBytes: number
  readonly memoryBytes: number
  /** The config that sets `memoryBytes`, if it is not the one for one-time queries. */
  readonly memoryConfig?: string
  /** The query's share of the free disk space. */
  readonly diskBytes: number
}

/** Sorted or grouped rows can be larger than the compressed records that they come from. */
export const spillBytesOf = ({ readBytes, diskBytes }: QueryLimits): number => Math.min(2 * readBytes, diskBytes)

/**
 * Returns how much of the free disk space one query may use. The broker rejects records as soon as only the reserve is
 * free, so the queries leave the same amount again.
 */
export function diskShareOf(freeBytes: number, reservedBytes: number, queriesMax: number): number {
  return Math.floor(Math.max(0, freeBytes - 2 * reservedBytes) / queriesMax)
}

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
      spillBytesOf(limits) === limits.diskBytes
        ? `The query needs more than ${sizeText(limits.diskBytes)} of temporary files, which is all that the broker's disk can spare. Sort or group fewer rows, use another broker, or free some disk space.`
        : `The query needs more than ${sizeText(spillBytesOf(limits))} of temporary files, which is twice sql.query.max.bytes. Sort or group fewer rows, or raise that setting.`
    ),
  memory: ({
    memoryBytes,
    memoryConfig = 'sql.query.memory.max.bytes'
  }: Pick<QueryLimits, 'memoryBytes' | 'memoryConfig'>) =>
    new SqlError(
      'limit',
      `The query needs more than ${sizeText(memoryBytes)} of memory. Select fewer rows or columns, or raise ${memoryConfig}.`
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
    ),
  followed: (count: number) =>
    new SqlError(
      'limit',
      `This broker is already following as many queries as sql.max.followed.queries allows (${count}). Stop one of those queries, use another broker, or raise that setting.`
    )
}
