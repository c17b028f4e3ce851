import type { Relation, RowChange, Tuple } from '../pgoutput.ts'

const KEYS_MAX = 10_000

/**
 * With a DEFERRABLE key, a transaction can give a row a key before it takes that key from another row. Sinks and
 * compaction then remove the wrong row. This class finds such transactions in one table's changes.
 */
export class KeyMoves {
  readonly #given = new Set<string>()

  /** Returns true if the change takes away a key that its transaction may have given to a row. */
  reusesKey({ before, after }: RowChange, relation: Relation, key: readonly string[]): boolean {
    const indexes = key.map((name) => relation.columns.findIndex((column) => column.name === name))
    const keyOf = (row: Tuple) => JSON.stringify(indexes.map((index) => row[index] ?? before?.[index]))
    const [taken, given] = [before && keyOf(before), after && keyOf(after)]
    if (taken === given) return false
    const isFull = this.#given.size >= KEYS_MAX
    if (given !== null && !isFull) this.#given.add(given)
    return taken !== null && (isFull || this.#given.has(taken))
  }
}
