import { groupBy } from '@gregor/base'
import { causeAndTodo } from '@gregor/admin/tier'
import { plural } from '@gregor/base/format'
import { sum } from '../vitals/history.ts'
import type { Vitals } from '../vitals/vitals.ts'
import { brokerSubject, type Finding, type Verdict } from './conditions.ts'
import { sentence, theyAre } from './words.ts'

/** What goes wrong with the bucket. A failing partition says more than a broker that cannot use it. */
export function checkTier(vitals: readonly Vitals[], nowMs: number, maySee: (topic: string) => boolean): Verdict {
  const all = vitals.flatMap(({ tier }) => tier?.troubles ?? [])
  const findings = Array.from(
    groupBy(all, ({ what }) => what),
    ([what, own]): Finding => {
      const { kind, cause, todo, forMs } = own.toSorted((a, b) => b.forMs - a.forMs)[0]!
      const places = own.flatMap((trouble) => trouble.places).filter(({ topic }) => maySee(topic))
      return {
        condition: kind === 'fails' ? 'bucket-fails' : 'uploads-behind',
        of: what,
        sinceMs: nowMs - forMs,
        title: `Tiered storage: ${what} in ${plural(sum(own.map(({ partitions }) => partitions)), 'partition')}`,
        detail: `${sentence(cause)} ${sentence(todo)}`,
        subjects: places.map((place) => ({ type: 'partition', ...place }))
      }
    }
  )
  return { findings: all.some(({ kind }) => kind === 'fails') ? findings : [...findings, ...unusable(vitals)] }
}

function unusable(vitals: readonly Vitals[]): Finding[] {
  const without = vitals.flatMap(({ id, tier }) => (tier?.claimProblem ? { id, message: tier.claimProblem } : []))
  if (without.length === 0) return []
  const ids = without.map(({ id }) => id)
  const { cause, todo } = causeAndTodo(without[0]!.message)
  const title = `${theyAre('Broker', ids)} unable to use the bucket`
  return [
    {
      condition: 'bucket-fails',
      title,
      detail: `${sentence(cause)} ${sentence(todo)}`,
      subjects: ids.map(brokerSubject)
    }
  ]
}
