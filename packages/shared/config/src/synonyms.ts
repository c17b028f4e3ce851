/** A broker key that gives a topic key's default, and how its unit converts. */
export interface Synonym {
  readonly name: string
  readonly unitMs?: number
}

const HOUR = 3_600_000
const MINUTE = 60_000

/** Broker keys that say the same in other units, what counts first (Kafka's `log.retention.ms` before `.minutes` before `.hours`). */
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

/** All broker keys that say what `name` says, itself included, in order of precedence. */
export function synonymsOf(name: string): readonly Synonym[] {
  return chainByName.get(name) ?? [{ name }]
}

/** The text of a broker key's value in the unit of the topic key; a negative one (-1, "no limit") is not converted. */
export function convertSynonym(synonym: Synonym, text: string): string {
  const value = Number(text)
  return synonym.unitMs === undefined || value < 0 ? text : String(value * synonym.unitMs)
}
