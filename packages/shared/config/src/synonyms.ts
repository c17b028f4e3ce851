/** A broker config that provides the default of a topic config, and the conversion between their units. */
export interface Synonym {
  readonly name: string
  readonly unitMs?: number
}

const HOUR = 3_600_000
const MINUTE = 60_000

/** Equivalent broker keys with different units, in order of precedence (`log.retention.ms`, `.minutes`, `.hours`). */
const chains: readonly (readonly Synonym[])[] = [
  [
    { name: 'log.retention.ms' },
    { name: 'log.retention.minutes', unitMs: MINUTE },
    { name: 'log.retention.hours', unitMs: HOUR }
  ],
  [{ name: 'log.roll.ms' }, { name: 'log.roll.hours', unitMs: HOUR }],
  [{ name: 'log.roll.jitter.ms' }, { name: 'log.roll.jitter.hours', unitMs: HOUR }],
  [{ name: 'log.flush.interval.ms' }, { name: 'log.flush.scheduler.interval.ms' }]
]

const chainByName = new Map(chains.flatMap((chain) => chain.map(({ name }) => [name, chain] as const)))

/** Returns `name` and all equivalent broker keys, in order of precedence. */
export function synonymsOf(name: string): readonly Synonym[] {
  return chainByName.get(name) ?? [{ name }]
}

/** Converts a broker key's value to the unit of the topic key. Negative values (-1, "no limit") are not converted. */
export function convertSynonym(synonym: Synonym, text: string): string {
  const value = Number(text)
  return synonym.unitMs === undefined || value < 0 ? text : String(value * synonym.unitMs)
}
