import { groupBy } from '@gregor/base'
import { plural } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { type CheckResult, namedAre, notChecked, type Observation, partitionSubject } from './check.ts'
import { isLeaderless } from './check-quorum.ts'
import type { ConditionId } from './conditions.ts'
import type { Facts, PartitionFacts } from './facts.ts'

export type PartitionHealth = 'offline' | 'underMinIsr' | 'underReplicated' | 'inSync'

export function partitionHealth({ leader, isr, required, minIsr }: PartitionFacts): PartitionHealth {
  if (leader < 0) return 'offline'
  if (isr.length >= required) return 'inSync'
  return isr.length < minIsr ? 'underMinIsr' : 'underReplicated'
}

/** Reports each unhealthy partition once, under its worst condition. */
export function checkPartitions(facts: Facts): CheckResult {
  if (facts.partitions.value === undefined) return notChecked(facts.partitions.failure)
  // Without a controller, the metadata still lists failed brokers as leaders and as in sync.
  if (isLeaderless(facts)) return notChecked('the metadata may be stale while the quorum has no leader')
  // Users know their own topics, so those are listed before the internal ones.
  const all = facts.partitions.value.toSorted((a, b) => Number(a.topic[0] === '_') - Number(b.topic[0] === '_'))
  const byHealth = groupBy(all, (each) =>
    facts.failedLogs.value?.has(partitionText(each)) ? 'failed' : partitionHealth(each)
  )
  const of = (health: PartitionHealth | 'failed'): PartitionFacts[] => byHealth.get(health) ?? []
  const live = new Set(facts.brokers.filter(({ fenced }) => !fenced).map(({ id }) => id))
  const unhealthy = (condition: ConditionId, own: PartitionFacts[], verbs: Verbs, effect: string) => {
    const missing = new Set(
      own.flatMap(({ replicas, isr }) => replicas.filter((id) => !live.has(id) || !isr.includes(id)))
    )
    const byState = groupBy([...missing], (id) => (live.has(id) ? 'out of sync' : 'down'))
    const detail = [...Array.from(byState, ([state, ids]) => `${namedAre('broker', ids)} ${state}`), effect].join('; ')
    const time = condition === 'under-replicated' ? 'lackingMs' : 'worseMs'
    const firstMs = own.reduce((least, { onset }) => Math.min(least, onset?.[time] ?? -1), Infinity)
    const todo = `run \`gregor why ${own[0] && partitionText(own[0])}\` to see which broker needs attention`
    return observe(condition, own, verbs, todo, { detail, sinceMs: firstMs < 0 ? undefined : firstMs })
  }
  const minimums = [...new Set(of('underMinIsr').map(({ minIsr }) => minIsr))].join(' or ')
  const atRisk = of('underReplicated').filter(({ isr, minIsr }) => isr.length === minIsr).length
  const risk = `${plural(atRisk, 'partition')} would reject acks=all after the next failure`
  const led = [...of('inSync'), ...of('underReplicated'), ...of('underMinIsr')]
  const misplaced = of('inSync').filter(
    ({ leader, replicas, isr }) => leader !== replicas[0] && isr.length === replicas.length
  )
  const noSpare = led.filter(({ required, minIsr }) => required > 1 && required <= minIsr)
  const single = led.filter(({ required }) => required === 1)
  const observations = [
    unhealthy('offline-partitions', of('offline'), has('no leader'), 'clients can neither produce nor consume'),
    unhealthy('leader-log-failed', of('failed'), is('offline'), "the leader's log is corrupt or its disk is missing"),
    unhealthy(
      'under-min-isr',
      of('underMinIsr'),
      ['rejects writes with acks=all', 'reject writes with acks=all'],
      `fewer replicas are in sync than \`min.insync.replicas\`, which is ${minimums}`
    ),
    unhealthy('under-replicated', of('underReplicated'), is('under-replicated'), atRisk > 0 ? risk : 'writes continue'),
    observe(
      'preferred-leaders',
      misplaced,
      is('not led by the preferred replica'),
      'if this persists, check that `auto.leader.rebalance.enable` is true'
    ),
    observe(
      'no-spare-replica',
      noSpare,
      has('no replica beyond min.insync.replicas'),
      "lower the topic's min.insync.replicas, or every broker restart will stop its writes"
    ),
    observe(
      'single-replica',
      single,
      has('a single replica'),
      'use --replication-factor 3 for topics that must survive the loss of a broker'
    )
  ]
  const unknown = facts.failedLogs.failure
  return {
    summary: all.length === 0 ? 'none yet' : `${plural(all.length, 'partition')} in sync`,
    observations,
    unknown
  }
}

type Verbs = readonly [singular: string, plural: string]
const is = (state: string): Verbs => [`is ${state}`, `are ${state}`]
const has = (what: string): Verbs => [`has ${what}`, `have ${what}`]

function observe(
  condition: ConditionId,
  own: PartitionFacts[],
  [one, many]: Verbs,
  todo: string,
  more?: Partial<Observation>
) {
  const title = plural(own.length, `partition ${one}`, `partitions ${many}`)
  return own.length > 0 && { condition, title, todo, subjects: own.map(partitionSubject), ...more }
}
