export interface RowDifference {
  /** A `missing` row is only in the source, and an `extra` row is only in the copy. */
  readonly kind: 'missing' | 'extra' | 'changed'
  /** The columns of the key, or all columns if the table has no key. A long value is replaced with its hash. */
  readonly key: Readonly<Record<string, string | null>>
  /** The columns that differ in a `changed` row. */
  readonly columns: readonly string[]
}

export interface RowDifferences extends Readonly<Record<RowDifference['kind'], number>> {
  /** Rows that were written so often that they could not be compared. */
  readonly busy: number
  /** The comparison ended early, so more rows may differ. */
  readonly isPartial: boolean
  readonly examples: readonly RowDifference[]
}

export interface TableVerification extends RowDifferences {
  readonly source: string
  readonly table: string
  readonly sink: string
  readonly target: string | null
  /**
   * A copy is `behind` if it differs and its connectors do not advance. It is `partial` if no difference was found but
   * some rows or columns could not be compared, and `unknown` if none could. If its table was dropped or renamed, it is
   * `gone`.
   */
  readonly verdict: 'equal' | 'partial' | 'different' | 'behind' | 'unknown' | 'gone'
  readonly reason: string | null
  readonly sourceRows: number | null
  readonly targetRows: number | null
  /** The columns that the connectors leave out or mask. */
  readonly skippedColumns: readonly string[]
}

/** The response to `POST /connectors/NAME/verify`. */
export interface Verification {
  readonly name: string
  readonly isEqual: boolean
  readonly tables: readonly TableVerification[]
}
