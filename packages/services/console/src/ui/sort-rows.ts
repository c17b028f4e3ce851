export type SortValue = string | number | bigint | null | undefined

const names = new Intl.Collator('en', { numeric: true })

/** Digit strings are compared as numbers, so that offsets sort correctly. Rows without a value always come last. */
export function sortRows<Row>(rows: readonly Row[], valueOf: (row: Row) => SortValue, isDescending: boolean): Row[] {
  return rows
    .map((row) => ({ row, value: valueOf(row) ?? null }))
    .sort(({ value: a }, { value: b }) => {
      if (a === null || b === null) return Number(a === null) - Number(b === null)
      const order = typeof a === 'string' && typeof b === 'string' ? names.compare(a, b) : Number(a > b) - Number(a < b)
      return isDescending ? -order : order
    })
    .map(({ row }) => row)
}
