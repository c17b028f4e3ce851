import type { TableName } from './settings.ts'
import type { PostgresType } from './types/lookup.ts'

export interface Column {
  readonly name: string
  readonly type: PostgresType
  readonly isOptional: boolean
  readonly defaultExpression: string | null
}

export interface TableShape extends TableName {
  readonly topic: string
  /** In the order of the values in a tuple. */
  readonly columns: readonly Column[]
  readonly key: readonly string[]
  /** The columns whose old values PostgreSQL sends for a delete. */
  readonly identity: readonly string[]
}
