import { asError } from '@gregor/base'
import type { Database, Permission, TableName } from './database.ts'

/** Returns whether the user has the permissions on the table, or can create the table if it does not exist. */
export async function canUseOwnTable(
  database: Database,
  name: TableName,
  needed: readonly Permission[]
): Promise<boolean> {
  const table = await database.describe(name)
  if (table === undefined) return database.canCreate(name)
  for (const permission of needed) {
    if (!(await database.isAllowed(table, permission))) return false
  }
  return true
}

/** Creates one of the sink's own tables if it is missing, and returns whether the user can use it. */
export async function openOwnTable(
  database: Database,
  name: TableName,
  definition: string,
  needed: readonly Permission[]
): Promise<boolean> {
  if (!(await canUseOwnTable(database, name, needed))) return false
  if ((await database.describe(name)) !== undefined) return true
  try {
    await database.query(`CREATE TABLE ${name.table} ${definition}${database.tableOptions}`)
  } catch (error) {
    // Another task may have created it at the same time.
    if ((await database.describe(name)) === undefined) throw asError(error)
  }
  return canUseOwnTable(database, name, needed)
}
