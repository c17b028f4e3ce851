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
  const { partitions, failedLogs } = facts
  if (partitions.value === undefined) return notChecked(partitions.failure)
  // Without a controller, the metadata still lists failed brokers as leaders and ISR members.
  if (isLeaderless(facts)) return notChecked('the metadata may be stale while the quorum has no leader')
  // List user topics before internal topics, because users recognize their own topics.
  const all = partitions.value.toSorted((a, b) => Number(a.topic[0] === '_') - Number(b.topic[0] === '_'))
  const byHealth = groupBy(all, (one) => (failedLogs.value?.has(partitionText(one)) ? 'failed' : partitionHealth(one)))
  const {
    offline = [],
    failed = [],
    underMinIsr = [],
    underReplicated = [],
    inSync = []
  } = Object.fromEntries(byHealth)
  const live = new Set(facts.brokers.filter(({ fenced }) => !fenced).map(({ id }) => id))
  const unhealthy = (condition: ConditionId, own: PartitionFacts[], state: string, effect: string) => {
    const missing = own.flatMap(({ replicas, isr }) => replicas.filter((id) => !live.has(id) || !isr.includes(id)))
    const byState = groupBy([...new Set(missing)], (id) => (live.has(id) ? 'out of sync' : 'down'))
    const detail = [...Array.from(byState, ([why, ids]) => `${namedAre('broker', ids)} ${why}`), effect].join('; ')
    const time = condition === 'under-replicated' ? 'lackingMs' : 'worseMs'
    const firstMs = own.reduce((least, { onset }) => Math.min(least, onset?.[time] ?? -1), Infinity)
    const todo = `run \`gregor why ${own[0] && partitionText(own[0])}\` to see which broker needs attention`
    const found = observe(condition, own, state, todo)
    return found && { ...found, detail, sinceMs: firstMs < 0 ? undefined : firstMs }
  }
  const minimums = [...new Set(underMinIsr.map(({ minIsr }) => minIsr))].join(' or ')
  const tooFew = `fewer replicas are in sync than \`min.insync.replicas\`, which is ${minimums}`
  const atRisk = underReplicated.filter(({ isr, minIsr }) => isr.length === minIsr).length
  const risk = `${plural(atRisk, 'partition')} would reject acks=all writes after the next failure`
  const observations = [
    unhealthy('offline-partitions', offline, 'has no leader', 'clients can neither produce nor consume'),
    unhealthy('leader-log-failed', failed, 'is offline', "the leader's log is corrupt or its disk is missing"),
    unhealthy('under-min-isr', underMinIsr, 'rejects writes with acks=all', tooFew),
    unhealthy('under-replicated', underReplicated, 'is under-replicated', atRisk > 0 ? risk : 'writes continue'),
    ...adviceFor([...inSync, ...underReplicated, ...underMinIsr])
  ]
  const summary = all.length === 0 ? 'none yet' : `${plural(all.length, 'partition')} in sync`
  return { summary, observations, unknown: failedLogs.failure }
}

function adviceFor(led: readonly PartitionFacts[]): (Observation | false)[] {
  const misplaced = led.filter(({ leader, replicas, isr }) => leader !== replicas[0] && isr.length === replicas.length)
  const noSpare = led.filter(({ required, minIsr }) => required > 1 && required <= minIsr)
  const single = led.filter(({ required }) => required === 1)
  const rebalance = 'if this persists, check that `auto.leader.rebalance.enable` is true'
  const lower = "lower the topic's min.insync.replicas; otherwise every broker restart will block writes to the topic"
  return [
    observe('preferred-leaders', misplaced, 'is not led by the preferred replica', rebalance),
    observe('no-spare-replica', noSpare, 'has no replica beyond min.insync.replicas', lower),
    observe('single-replica', single, 'has a single replica', 'give important topics a replication factor of 3')
  ]
}

/** `state` must start with a verb in the third person singular. */
function observe(condition: ConditionId, own: readonly PartitionFacts[], state: string, todo: string) {
  const pluralState = state.replace(/^\w+/, (verb) => ({ is: 'are', has: 'have' })[verb] ?? verb.slice(0, -1))
  const title = plural(own.length, `partition ${state}`, `partitions ${pluralState}`)
  return own.length > 0 && { condition, title, todo, subjects: own.map(partitionSubject) }
}
