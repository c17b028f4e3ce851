import { groupBy, isBarelyEnough, isEnoughInSync } from '@gregor/base'
import { plural } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { withoutFailed } from '../brokers/unfenced-failures.ts'
import { downBrokers, isLeaderless, isUnresponsive, STALE_METADATA } from './absence.ts'
import { type CheckResult, named, namedAre, notChecked, type Observation, partitionSubject } from './check.ts'
import type { ConditionId } from './conditions.ts'
import type { Facts, PartitionFacts } from './facts.ts'

export type PartitionHealth = 'offline' | 'underMinIsr' | 'underReplicated' | 'inSync'

export function partitionHealth({ leader, isr, required, minIsr, sites, isIsrStuck }: PartitionFacts): PartitionHealth {
  if (leader < 0) return 'offline'
  if (!isEnoughInSync(isr, 0, sites)) return 'underMinIsr'
  if (isr.length >= required) return 'inSync'
  return isr.length < minIsr || isIsrStuck === true ? 'underMinIsr' : 'underReplicated'
}

/** Reports each unhealthy partition once, under its worst condition. */
export function checkPartitions(facts: Facts): CheckResult {
  const { partitions, failedLogs } = facts
  if (partitions.value === undefined) return notChecked(partitions.failure)
  const down = downBrokers(facts)
  // List user topics before internal topics, because users recognize their own topics.
  const all = partitions.value
    .map((one) => withoutBrokers(down, one, { hasController: !isLeaderless(facts) }))
    .sort((a, b) => Number(a.topic[0] === '_') - Number(b.topic[0] === '_'))
  const byHealth = groupBy(all, (one) => (failedLogs.value?.has(partitionText(one)) ? 'failed' : partitionHealth(one)))
  const {
    offline = [],
    failed = [],
    underMinIsr = [],
    underReplicated = [],
    inSync = []
  } = Object.fromEntries(byHealth)
  const live = new Set(facts.brokers.filter(({ id, fenced }) => !fenced && !down.includes(id)).map(({ id }) => id))
  const unhealthy = (condition: ConditionId, own: PartitionFacts[], state: string, effect: string) => {
    const missing = own.flatMap(({ replicas, isr }) => replicas.filter((id) => !live.has(id) || !isr.includes(id)))
    const byState = groupBy([...new Set(missing)], (id) => (live.has(id) ? 'out of sync' : 'down'))
    const detail = [...Array.from(byState, ([why, ids]) => `${namedAre('broker', ids)} ${why}`), effect].join('; ')
    const time = condition === 'under-replicated' ? 'lackingMs' : 'worseMs'
    const firstMs = own.reduce((least, { onset }) => Math.min(least, onset?.[time] ?? -1), Infinity)
    const todo = `run \`gregor why ${own[0] && partitionText(own[0])}\` to see which broker needs attention`
    const found = observe(condition, own, state, todo)
    const nodes = condition === 'leader-log-failed' ? own.map(({ leader }) => leader) : missing
    return found && { ...found, detail, nodes: [...new Set(nodes)], sinceMs: firstMs < 0 ? undefined : firstMs }
  }
  const tooFew = underMinIsr.some(({ isIsrStuck }) => isIsrStuck)
    ? 'writes wait for the failed replicas, because only a controller can remove them from the ISR'
    : missedMinimums(underMinIsr)
  const atRisk = underReplicated.filter(({ isr, minIsr, sites }) => isBarelyEnough(isr, minIsr, sites)).length
  const risk = `${plural(atRisk, 'partition')} would reject acks=all writes after the next failure`
  const observations = [
    unhealthy('offline-partitions', offline, 'has no leader', 'clients can neither produce nor consume'),
    unhealthy('leader-log-failed', failed, 'is offline', "the leader's log is corrupt or its files are missing"),
    unhealthy('under-min-isr', underMinIsr, 'rejects writes with acks=all', tooFew),
    unhealthy('under-replicated', underReplicated, 'is under-replicated', atRisk > 0 ? risk : 'writes continue'),
    ...adviceFor([...inSync, ...underReplicated, ...underMinIsr])
  ]
  const summary = all.length === 0 ? 'none yet' : `${plural(all.length, 'partition')} in sync`
  const unknown = isLeaderless(facts) ? STALE_METADATA : failedLogs.failure
  return { summary, observations, unknown }
}

function missedMinimums(partitions: readonly PartitionFacts[]): string {
  const replicas = partitions.flatMap(({ isr, minIsr, required }) =>
    isr.length < Math.min(minIsr, required) ? minIsr : []
  )
  const sites = partitions.flatMap(({ isr, sites: rule }) => (rule && !isEnoughInSync(isr, 0, rule) ? rule.needed : []))
  const missed = (noun: string, key: string, values: readonly number[]): string[] =>
    values.length === 0
      ? []
      : [`fewer ${noun} are in sync than \`${key}\`, which is ${[...new Set(values)].join(' or ')}`]
  return [...missed('replicas', 'min.insync.replicas', replicas), ...missed('sites', 'min.insync.racks', sites)].join(
    '; '
  )
}

/** The metadata lists a failed broker as a leader and as an in-sync replica until a controller has fenced it. */
export function withoutBrokers(
  down: readonly number[],
  partition: PartitionFacts,
  { hasController }: { readonly hasController: boolean }
): PartitionFacts {
  if (!partition.isr.some((id) => down.includes(id))) return partition
  return { ...withoutFailed(partition, down), isIsrStuck: !hasController, onset: undefined }
}

const stateTopics: Readonly<Record<string, readonly string[]>> = {
  groups: ['__consumer_offsets'],
  streams: ['__consumer_offsets'],
  queues: ['__consumer_offsets', '__share_group_state'],
  transactions: ['__transaction_state']
}

/**
 * The running brokers list only their own groups and transactions, so any that belong to a failed coordinator would be
 * missed.
 */
export function missingCoordinators({ brokers, partitions }: Facts, check: string): string | undefined {
  const topics = stateTopics[check]
  if (topics === undefined) return undefined
  const silent = brokers.filter((broker) => !broker.fenced && isUnresponsive(broker)).map(({ id }) => id)
  if (silent.length > 0) return `${named('broker', silent)} did not respond`
  const lost = partitions.value?.find(({ topic, leader }) => leader < 0 && topics.includes(topic))
  return lost && `some coordinators are unavailable, because ${partitionText(lost)} has no leader`
}

/** Reports that the partition check did not cover all topics. */
export function checkTopicAccess({ hasForbiddenTopics }: Facts): CheckResult | undefined {
  return hasForbiddenTopics === true ? notChecked('missing permission: Describe on some topics') : undefined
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
export function observe(condition: ConditionId, own: readonly PartitionFacts[], state: string, todo: string) {
  const pluralState = state.replace(/^\w+/, (verb) => ({ is: 'are', has: 'have' })[verb] ?? verb.slice(0, -1))
  const title = plural(own.length, `partition ${state}`, `partitions ${pluralState}`)
  return own.length > 0 && { condition, title, todo, subjects: own.map(partitionSubject) }
}
