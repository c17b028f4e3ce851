import type { Config, Problem } from '../../kit/index.ts'
import { keyNameIn, type Settings } from './config/settings.ts'
import { type Database, type Permission, type Table, type TableName, tableText } from './database.ts'
import { missingTableMessage } from './evolution/add-columns.ts'
import { canStoreFacts, factsTable } from './facts.ts'
import { canStoreOffsets, offsetsTable, wouldBeDoubled } from './offsets.ts'
import { sourceFieldsOf, tableNameOf } from './rows/table-names.ts'

/** Checks the server, the offsets table, and the tables whose names do not depend on the records. */
export async function validateTarget(config: Config, settings: Settings, database: Database): Promise<Problem[]> {
  if (await database.isReadOnly()) return [{ key: 'connection.url', message: 'The database is read-only.' }]
  const problems: Problem[] = []
  if (!(await canStoreOffsets(database))) {
    const key = keyNameIn(config, settings.flavor, 'connection.user')
    const message = `After a failure, the last changes are applied twice, because the user cannot create or use the table ${offsetsTable.table}. It needs SELECT, INSERT and UPDATE.`
    problems.push(
      settings.insertMode === 'insert' ? { key, message: wouldBeDoubled('Rows') } : { key, message, isWarning: true }
    )
  } else if (settings.removesRows && !(await canStoreFacts(database))) {
    problems.push({
      key: keyNameIn(config, settings.flavor, 'connection.user'),
      message: `Rows that a snapshot lacks cannot be removed, because the user cannot create or use the table ${factsTable.table}. It needs SELECT, INSERT, UPDATE and DELETE.`,
      isWarning: true
    })
  }
  const { nameFormat } = settings
  // A transform can change the topic.
  const isRouted = nameFormat.includes('${topic}') && config.given.has('transforms')
  if (isRouted || sourceFieldsOf(nameFormat).length > 0) return problems
  const key = keyNameIn(config, settings.flavor, 'table.name.format')
  for (const topic of nameFormat.includes('${topic}') ? config.list('topics') : ['']) {
    let name: TableName
    try {
      name = tableNameOf(settings, topic)
    } catch (error) {
      problems.push({ key, message: (error as Error).message })
      continue
    }
    const table = await database.describe(name)
    const message = await tableProblem(settings, database, name, table)
    if (message !== undefined) problems.push({ key, message })
    const loose = table?.columns.find((column) => column.ignoresCase && table.uniqueKeys.flat().includes(column.name))
    if (loose !== undefined && settings.insertMode !== 'insert') {
      problems.push({
        key,
        message: `The key column ${loose.name} of ${tableText(name)} is case-insensitive, so a record with the key A is a bad record if the table has a row with the key a. To keep them apart, give it a binary collation.`,
        isWarning: true
      })
    }
  }
  return problems
}

async function tableProblem(
  settings: Settings,
  database: Database,
  name: TableName,
  table: Table | undefined
): Promise<string | undefined> {
  if (table === undefined) {
    if (!settings.canCreate) return missingTableMessage(name, settings)
    const isCreatable = await database.canCreate(name)
    return isCreatable ? undefined : `The user cannot create ${tableText(name)}. Check its schema, and grant CREATE.`
  }
  const { insertMode, onDelete, onTruncate } = settings
  if (insertMode === 'upsert' && table.uniqueKeys.length === 0) {
    return `Upserts need a primary key or unique index on ${tableText(name)}.`
  }
  const needed: readonly (readonly [Permission, boolean])[] = [
    ['SELECT', insertMode !== 'insert' || onDelete === 'apply'],
    ['INSERT', insertMode !== 'update'],
    ['UPDATE', insertMode !== 'insert'],
    ['DELETE', onDelete === 'apply' || onTruncate === 'apply']
  ]
  const lacking: Permission[] = []
  for (const [permission, isNeeded] of needed) {
    if (isNeeded && !(await database.isAllowed(table, permission))) lacking.push(permission)
  }
  return lacking.length === 0 ? undefined : `Grant ${lacking.join(', ')} on ${tableText(name)} to the user.`
}
