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

/** Gives out ids, and knows the type of each. */
export class ColumnTypes {
  readonly #types = new Map<Id, string>()

  add(type: string): Id {
    const id = `__c${this.#types.size}`
    this.#types.set(id, type)
    return id
  }

  of(id: Id): string {
    const type = this.#types.get(id)
    if (type === undefined) throw new Error(`The column ${id} has no type`)
    return type
  }

  /** A FROM clause in which DuckDB can bind `sql` although no table exists. */
  placeholderFor(sql: string): string {
    return `(SELECT ${['1', ...idsIn(sql).map((id) => `NULL::${this.of(id)} AS ${id}`)].join(', ')})`
  }
}
