import type { Relation, Tuple } from '../pgoutput.ts'
import type { PublishedTable } from '../plan.ts'

interface EnumColumn {
  readonly name: string
  readonly index: number
  readonly labels: ReadonlySet<string | null>
}

/**
 * A label that is added, used and renamed between two looks at the catalog seems to be merely new. Only the changes
 * show its first name. This class collects the values in a table's changes that are not labels.
 */
export class Labels {
  readonly #relation: Relation
  #table: PublishedTable | undefined
  #columns: readonly EnumColumn[] = []
  #unknown: { readonly name: string; readonly text: string }[] = []

  constructor(relation: Relation) {
    this.#relation = relation
  }

  /** Returns false if the row has a value that is not a label. */
  check(row: Tuple, table: PublishedTable): boolean {
    let isKnown = true
    for (const { name, index, labels } of this.#columnsOf(table)) {
      const text = row[index]
      if (typeof text !== 'string' || labels.has(text)) continue
      this.#unknown.push({ name, text })
      isKnown = false
    }
    return isKnown
  }

  /** Forgets the collected values, and returns true if all are labels in this newer description of the table. */
  areKnownTo(table: PublishedTable): boolean {
    const [columns, unknown] = [this.#columnsOf(table), this.#unknown]
    this.#unknown = []
    return unknown.every(({ name, text }) => columns.some((column) => column.name === name && column.labels.has(text)))
  }

  #columnsOf(table: PublishedTable): readonly EnumColumn[] {
    if (table === this.#table) return this.#columns
    this.#table = table
    this.#columns = table.layout.columns
      .filter(({ isEnum, isCaptured }) => isEnum && isCaptured)
      .map(({ name, typeParts }) => ({
        name,
        index: this.#relation.columns.findIndex((column) => column.name === name),
        labels: new Set(typeParts.map(({ label }) => label))
      }))
    return this.#columns
  }
}
