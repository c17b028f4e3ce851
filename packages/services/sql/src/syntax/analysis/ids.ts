import type { Id } from './relation.ts'

/** Matches strings and quoted names too, so that an id inside one is not mistaken for a column. */
const tokens = /'(?:[^']|'')*'|"(?:[^"]|"")*"|(?<![.\w])(__c\d+)\b(?! :=)/g

export const isId = (sql: string): boolean => /^__c\d+$/.test(sql)

/** Returns the columns that the expressions read, each once. */
export const idsIn = (...expressions: readonly string[]): Id[] => [
  ...new Set(expressions.flatMap((sql) => [...sql.matchAll(tokens)].flatMap((match) => match[1] ?? [])))
]

export const substitute = (sql: string, valueOf: (id: Id) => string | undefined): string =>
  sql.replaceAll(tokens, (token, id: string | undefined) => (id === undefined ? token : (valueOf(id) ?? token)))

export const readsOnly = (sql: string, ids: readonly Id[]): boolean => idsIn(sql).every((id) => ids.includes(id))

const FIRST_OPTIONAL_ID = 1e9

/** Allocates column ids and tracks the type of each column. */
export class ColumnTypes {
  readonly #types = new Map<Id, string>()
  readonly #optional = new Set<Id>()

  add(type: string): Id {
    const id = `__c${this.#types.size - this.#optional.size}`
    this.#types.set(id, type)
    return id
  }

  /**
   * Adds a column that may be missing from saved state. Its id sorts after all others, so the existing columns of a
   * state table keep their positions.
   */
  addOptional(type: string): Id {
    const id = `__c${FIRST_OPTIONAL_ID + this.#optional.size}`
    this.#types.set(id, type)
    this.#optional.add(id)
    return id
  }

  isOptional(id: Id): boolean {
    return this.#optional.has(id)
  }

  of(id: Id): string {
    const type = this.#types.get(id)
    if (type === undefined) throw new Error(`The column ${id} has no type`)
    return type
  }

  /** Returns a placeholder FROM clause that lets DuckDB bind `sql` without a real table. */
  placeholderFor(sql: string): string {
    return `(SELECT ${['1', ...idsIn(sql).map((id) => `NULL::${this.of(id)} AS ${id}`)].join(', ')})`
  }
}
