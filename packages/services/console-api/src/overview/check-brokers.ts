import { plural, roughly } from '@gregor/base/format'
import type { BrokerState } from '../brokers/answers.ts'
import type { HeardVitals } from '../vitals/index.ts'
import { brokerSubject, type Finding, unknown, type Verdict, verdict } from './conditions.ts'
import { theyAre } from './words.ts'

interface BrokerFacts {
  readonly id: number
  readonly state: BrokerState
  readonly fencedMs: number | null
}

/** As in `gregor doctor`. */
const SKEW_MS_MAX = 2000

export function checkBrokers(brokers: readonly BrokerFacts[], vitals: readonly HeardVitals[]): Verdict {
  const findings = [...brokers.flatMap((broker) => absence(broker) ?? []), ...clocksApart(vitals)]
  const mute = brokers.filter(({ id, state }) => state === 'up' && !vitals.some((heard) => heard.id === id))
  if (mute.length > 0) {
    const they = theyAre(
      'Broker',
      mute.map(({ id }) => id)
    )
    return unknown('Brokers', `${they} up, but too busy or too old a version to tell more`, findings)
  }
  return verdict(
    'Brokers',
    findings,
    `${plural(brokers.length, 'broker')} up${brokers.length > 1 ? ', clocks in step' : ''}`
  )
}

function absence({ id, state, fencedMs }: BrokerFacts): Finding | undefined {
  const about = { of: id, subjects: [brokerSubject(id)] }
  if (state === 'silent') {
    const detail = 'The process has ended, is frozen or cannot be reached.'
    return { ...about, condition: 'broker-down', title: `Broker ${id} does not answer`, detail }
  }
  if (state !== 'fenced') return undefined
  const detail = 'It sends no heartbeats or has not caught up with the metadata. It leads no partitions.'
  return {
    ...about,
    condition: 'broker-fenced',
    title: `Broker ${id} is fenced`,
    detail,
    sinceMs: fencedMs ?? undefined
  }
}

function clocksApart(vitals: readonly HeardVitals[]): Finding[] {
  const sorted = vitals.toSorted((a, b) => a.clock.aheadMs - b.clock.aheadMs)
  const [first, last] = [sorted[0], sorted.at(-1)]
  if (first === undefined || last === undefined) return []
  const apartMs = last.clock.aheadMs - first.clock.aheadMs
  if (apartMs - first.clock.uncertainMs - last.clock.uncertainMs <= SKEW_MS_MAX) return []
  return [
    {
      condition: 'clocks-apart',
      title: `The clock of broker ${last.id} is ${roughly(apartMs)} ahead of that of broker ${first.id}`,
      detail: 'Timestamps, retention and lag in seconds depend on the clocks.',
      subjects: [last.id, first.id].map(brokerSubject)
    }
  ]
}
