const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 }

export const spanWords = 'a number and a unit, as in 500ms, 30s, 5m, 2h or 1d'

/** A length of time in milliseconds; undefined when the text is none. */
export function parseSpan(text: string): number | undefined {
  const [, amount, unit = ''] = /^(\d{1,10}(?:\.\d+)?) ?(ms|s|m|min|h|d)$/.exec(text) ?? []
  return amount === undefined ? undefined : Math.round(Number(amount) * unitMs[unit]!)
}
