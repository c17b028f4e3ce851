const compact = new Intl.NumberFormat('en-US', { notation: 'compact', maximumFractionDigits: 1 })

/** Abbreviates a count, as in `1.2M`. */
export function roughCountText(count: number | bigint | string): string {
  return compact.format(Number(count))
}
