import type { Column, Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import type { TableDefinition } from '../../tables/table.ts'
import { sqlOfExpression } from '../parse.ts'
import type { Expression } from '../tree.ts'
import type { FunctionKinds } from './functions.ts'
import { ColumnTypes, isId } from './ids.ts'
import type { Id, Relation } from './relation.ts'

/** The state that is shared while the clauses of one query are analyzed. */
export class Analyzer {
  readonly db: Database
  readonly tables: ReadonlyMap<string, TableDefinition>
  readonly functions: FunctionKinds
  readonly types = new ColumnTypes()
  /** Each column's name as written in the query, for use in messages. */
  readonly labels = new Map<Id, string>()
  /** The first construct whose result may differ when it is evaluated again, such as `now()`. */
  volatile: { readonly name: string; readonly position: number | undefined } | undefined

  constructor(db: Database, tables: ReadonlyMap<string, TableDefinition>, functions: FunctionKinds) {
    this.db = db
    this.tables = tables
    this.functions = functions
  }

  addColumn(type: string, label: string): Id {
    const id = this.types.add(type)
    this.labels.set(id, this.readable(label))
    return id
  }

  /** Replaces the ids in a text with what the user wrote. */
  readable(text: string): string {
    return text.replaceAll(/\b__c\d+\b/g, (id) => this.labels.get(id) ?? id)
  }

  async print(expression: Expression): Promise<string> {
    if (expression.class === 'COLUMN_REF' && isId(expression.column_names.join('.')))
      return expression.column_names.join('.')
    return sqlOfExpression(this.db, expression)
  }

  /** Validates a select list with DuckDB, and returns its columns. */
  async describe(items: string, position?: number): Promise<Column[]> {
    try {
      return await this.db.columnsOf(`SELECT ${items} FROM ${this.types.placeholderFor(items)}`)
    } catch (error) {
      if (error instanceof SqlError) throw error
      // The rest of the message quotes generated SQL.
      const [problem = ''] = (error as Error).message
        .replace(/^[\w ]+ Error: /, '')
        .split(/\n+(?:LINE \d|\s*Candidate functions)/)
      throw new SqlError('invalid', this.readable(problem.replaceAll('\n', ' ')), position)
    }
  }

  async typeOf(sql: string, position?: number): Promise<string> {
    if (isId(sql)) return this.types.of(sql)
    const [column] = await this.describe(sql, position)
    // A column cannot have the type of a bare NULL.
    return column?.type.replaceAll('"NULL"', 'INTEGER') ?? 'INTEGER'
  }

  /** Returns a relation that has the value of `sql` in a column. */
  async withColumn(input: Relation, sql: string, position?: number): Promise<[Relation, Id]> {
    if (isId(sql)) return [input, sql]
    const id = this.addColumn(await this.typeOf(sql, position), sql)
    return [{ kind: 'extend', input, items: [{ ids: [id], sql }] }, id]
  }
}
