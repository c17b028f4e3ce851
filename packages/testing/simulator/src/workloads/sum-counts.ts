export function sumCounts(all: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const totals: Record<string, number> = {}
  for (const [name, count] of all.flatMap((counts) => Object.entries(counts)))
    totals[name] = (totals[name] ?? 0) + count
  return totals
}
