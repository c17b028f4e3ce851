import { tryParseJson } from '@gregor/base'
import { bufferOf } from '@gregor/data'
import { LITERAL_HEADER } from '@gregor/data/debezium'
import type { ConnectRecord } from '../kit/index.ts'

// The value of each header is a JSON array of column names.

/** The columns whose unchanged large values the source could not read. A later record has the row's current state. */
export const UNAVAILABLE_HEADER = '__gregor.unavailable'
/** The columns whose values were read from the table so long after the change that a later change may have set them. */
export const NEWER_HEADER = '__gregor.newer'

export const literalColumns = (record: ConnectRecord) => columnsIn(record, LITERAL_HEADER)
export const unavailableColumns = (record: ConnectRecord) => columnsIn(record, UNAVAILABLE_HEADER)

/** Returns each of these headers that a record has, for a sink that must show them although it drops headers. */
export const markedColumns = (record: ConnectRecord): (readonly [header: string, columns: string[]])[] =>
  [UNAVAILABLE_HEADER, NEWER_HEADER].flatMap((header) => {
    const columns = columnsIn(record, header)
    return columns === undefined ? [] : [[header, columns.map(String)] as const]
  })

function columnsIn({ headers }: ConnectRecord, header: string): readonly unknown[] | undefined {
  const value = headers?.find(({ key }) => key === header)?.value
  const names = value ? tryParseJson(bufferOf(value).toString()) : undefined
  return Array.isArray(names) ? names : undefined
}
