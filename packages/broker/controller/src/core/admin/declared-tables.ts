import { ConfigResourceType, SQL_TABLE_KEY } from '@gregor/config'
import type { ControllerState } from '../state.ts'

/** The `gregor.version` level that `CREATE TABLE` requires. An older broker would give the topic other columns. */
export const DECLARED_TABLES_LEVEL = 7

export function whatNeedsDeclaredTables({ image }: ControllerState): string | undefined {
  for (const { type, name, values } of image.configResources())
    if (type === ConfigResourceType.topic && values.has(SQL_TABLE_KEY))
      return `Topic ${name} is declared as a table, which the target version would ignore. Run DROP TABLE first.`
  return undefined
}
