import { groupBy } from '@gregor/base'
import { plural } from '@gregor/base/format'
import type { PartitionImage } from '@gregor/metadata'
import type { Health } from '../partition-health.ts'
import { isInternal } from '../topics/internal.ts'
import type { LocalNode, PartitionOnset } from '../vitals/vitals.ts'
import type { ProblemSubject } from './answers.ts'
import { type Finding, type Verdict, verdict } from './conditions.ts'
import { theyAre } from './words.ts'

export interface PartitionFacts extends Pick<LocalNode, 'onsetOf'> {
  readonly healthOf: (partition: PartitionImage) => Health
  readonly minIsrOf: (topic: string) => number
  readonly isGone: (broker: number) => boolean
}

type Partitions = readonly PartitionImage[]

/** Each partition counts once, for the worst that is true of it. */
export function checkPartitions(partitions: Partitions, facts: PartitionFacts): Verdict {
  const byHealth = groupBy(partitions, facts.healthOf)
  const findings = Array.from(byHealth).flatMap(([health, some]) =>
    health === 'inSync' ? [] : findingOf[health](some, facts)
  )
  const proof = findings.length === 0 ? `${plural(partitions.length, 'partition')} in sync` : 'All have a leader'
  return {
    ...(!byHealth.has('offline') && verdict('Partitions', [], partitions.length === 0 ? 'None yet' : proof)),
    findings: [...findings, ...ledByOthers(byHealth.get('inSync') ?? [])]
  }
}

const findingOf = {
  offline: (partitions: Partitions, facts: PartitionFacts): Finding => ({
    condition: 'offline-partitions',
    title: `${plural(partitions.length, 'partition has', 'partitions have')} no leader`,
    detail: `${causeOf(partitions, facts)}Clients can neither write nor read there.`,
    sinceMs: earliest(partitions, facts, 'worseMs'),
    subjects: subjectsOf(partitions)
  }),
  underMinIsr: (partitions: Partitions, facts: PartitionFacts): Finding => {
    const minimums = [...new Set(partitions.map(({ topic }) => facts.minIsrOf(topic)))].join(' or ')
    return {
      condition: 'under-min-isr',
      title: `${plural(partitions.length, 'partition refuses', 'partitions refuse')} writes with acks=all`,
      detail: `${causeOf(partitions, facts)}Fewer replicas are in sync than \`min.insync.replicas\`, which is ${minimums}.`,
      sinceMs: earliest(partitions, facts, 'worseMs'),
      subjects: subjectsOf(partitions)
    }
  },
  underReplicated: (partitions: Partitions, facts: PartitionFacts): Finding => ({
    condition: 'under-replicated',
    title: `${plural(partitions.length, 'partition lacks', 'partitions lack')} an in-sync replica`,
    detail: `${causeOf(partitions, facts)}Clients are served, but one more failure may stop their writes.`,
    sinceMs: earliest(partitions, facts, 'lackingMs'),
    subjects: subjectsOf(partitions)
  })
}

function ledByOthers(inSync: Partitions): Finding[] {
  const partitions = inSync.filter(
    ({ leader, replicas, isr }) => leader !== replicas[0] && isr.length === replicas.length
  )
  if (partitions.length === 0) return []
  const title = `${plural(partitions.length, 'partition is not led by its', 'partitions are not led by their')} preferred replica`
  return [
    { condition: 'preferred-leaders', title, detail: 'The load may be unbalanced.', subjects: subjectsOf(partitions) }
  ]
}

function causeOf(partitions: Partitions, { isGone }: PartitionFacts): string {
  const missing = new Set(
    partitions.flatMap(({ replicas, isr }) => replicas.filter((id) => isGone(id) || !isr.includes(id)))
  )
  const byState = groupBy([...missing], (id) => (isGone(id) ? 'gone' : 'not in sync'))
  return Array.from(byState, ([state, ids]) => `${theyAre('Broker', ids)} ${state}. `).join('')
}

/** Undefined if one of them began before this broker started. */
function earliest(partitions: Partitions, { onsetOf }: PartitionFacts, time: keyof PartitionOnset): number | undefined {
  const firstMs = partitions.reduce((least, partition) => Math.min(least, onsetOf(partition)?.[time] ?? -1), Infinity)
  return firstMs < 0 ? undefined : firstMs
}

/** People know their own topics, so those come before the internal ones. */
function subjectsOf(partitions: Partitions): ProblemSubject[] {
  return partitions
    .toSorted((a, b) => Number(isInternal(a.topic)) - Number(isInternal(b.topic)))
    .map(({ topic, partition }) => ({ type: 'partition', topic, partition }))
}
