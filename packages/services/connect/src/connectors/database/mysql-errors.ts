import { RecordError } from '@gregor/data'
import { OrderError } from '../../kit/index.ts'
import { lockedTable, type TableName, unwritableTable } from './database.ts'

export interface MysqlError extends Error {
  readonly errno?: number
  readonly sqlState?: string
}

/** The SQLSTATE classes for data errors, constraint violations, and the errors that triggers conventionally signal. */
const ROW_STATES = /^(?:22|23|45)/
/**
 * Errors that are caused by a row, but whose SQLSTATE is not in `ROW_STATES`. 1643 and 1644 are the default numbers of
 * a trigger's SIGNAL. 1267, 1270, 1271, 3854 and 3988 arise if a column's character set lacks a character of a key.
 */
const rowErrors = new Set([1118, 1265, 1267, 1270, 1271, 1364, 1366, 1369, 1526, 1643, 1644, 3819, 3854, 3988])
const foreignKeyErrors = new Set([1216, 1217, 1451, 1452])
/** SQLSTATE class 42 covers names and permissions. The others concern views, triggers and limits of a table. */
const tableErrors = new Set([1117, 1118, 1288, 1348, 1356, 1423, 1442, 1449, 1471, 3105])
const [LOCK_WAIT_TIMEOUT, DEADLOCK, SUBQUERY_ROWS] = [1205, 1213, 1242]

/** Throws a TableError if only one table is affected. */
export function throwForTable(error: MysqlError, table?: TableName): never {
  if (error.errno === LOCK_WAIT_TIMEOUT || error.errno === DEADLOCK) throw lockedTable(table)
  throw error.sqlState?.startsWith('42') || tableErrors.has(error.errno!) ? unwritableTable(table, error) : error
}

/** For a statement that changes rows. */
export function throwForRows(error: MysqlError, table: TableName): never {
  if (foreignKeyErrors.has(error.errno!)) throw new OrderError(error.message, { cause: error })
  if (error.errno === SUBQUERY_ROWS)
    throw new RecordError(
      "Another row has the same value in a unique index, or a key that the column's collation cannot tell from this one. If keys differ only in case, accents or trailing spaces, give the column the collation utf8mb4_0900_bin (utf8mb4_nopad_bin in MariaDB).",
      { cause: error }
    )
  if (ROW_STATES.test(error.sqlState ?? '') || rowErrors.has(error.errno!))
    throw new RecordError(error.message, { cause: error })
  throwForTable(error, table)
}
