import { groupBy, isBarelyEnough } from '@gregor/base'
import { count, sizeText } from '@gregor/base/format'
import type { KnownBroker } from '../brokers/known.ts'
import { hasEnoughInSync, requiredReplicas } from '../moves/moves.ts'
import * as s from '../schema.ts'
import type { PartitionState } from '../topics/partitions.ts'
import { bindingLimits, type Copy, explainCopy } from './copy.ts'
import type { PartitionFacts, ReplicaFacts } from './partition-facts.ts'
import { leaderDiskRejection, type StorageTrouble, storageTroubles } from './storage-troubles.ts'

const replicaVerdict = s.object({
  broker: s.integer(),
  role: s.oneOf(['leader', 'in sync', 'eligible leader', 'not in sync', 'copying']),
  isUnreachable: s.optional(
    s.boolean('True if the metadata lists the replica as in sync, but its broker could not be queried.')
  ),
  note: s.nullable(s.string('Why the replica is not in sync, or what is wrong with it.'))
})

type ReplicaVerdict = s.Infer<typeof replicaVerdict>

export const verdictFields = {
  status: s.oneOf(['healthy', 'under-replicated', 'below min.insync.replicas', 'offline'], 'The state of replication.'),
  troubles: s.array(
    s.string(),
    'Problems of the replicas, such as `low on disk space` or `a replica could not be checked`.'
  ),
  replicas: s.array(replicaVerdict),
  acksAll: s.object(
    { accepted: s.boolean(), text: s.string() },
    'Whether writes with acks=all are accepted. `accepted` is also false if the leader or too many in-sync replicas cannot be queried.'
  ),
  todo: s.array(s.string(), 'The suggested actions.')
}

type PartitionVerdict = s.ObjectOf<typeof verdictFields>

export function judgePartition(facts: PartitionFacts): PartitionVerdict {
  const { state } = facts
  const troubles = storageTroubles(facts)
  const replicas = state.replicas.map((broker) => ({
    ...withTroubles(judgeReplica(facts, broker), troubles),
    ...(state.isr.includes(broker) && facts.replicas.get(broker)?.unreachable !== undefined && { isUnreachable: true })
  }))
  return {
    status: statusOf(facts),
    troubles: [...new Set(troubles.map(({ title }) => title))],
    replicas,
    acksAll: judgeAcksAll(facts),
    todo: [...whatToDo(facts, replicas), ...troubles.map(({ todo }) => todo)]
  }
}

function withTroubles(replica: ReplicaVerdict, troubles: readonly StorageTrouble[]): ReplicaVerdict {
  const notes = troubles.filter(({ broker }) => broker === replica.broker).flatMap(({ note }) => note ?? [])
  if (notes.length === 0) return replica
  if (replica.note !== null) notes.unshift(replica.note)
  return { ...replica, note: notes.join('; ') }
}

function statusOf({
  state,
  minInsyncReplicas,
  sites,
  move,
  leaderLogFailed
}: PartitionFacts): PartitionVerdict['status'] {
  if (state.leader < 0 || leaderLogFailed === true) return 'offline'
  if (!hasEnoughInSync(state, move, minInsyncReplicas, sites)) return 'below min.insync.replicas'
  return state.isr.length < requiredReplicas(state.replicas, move) ? 'under-replicated' : 'healthy'
}

function judgeReplica(facts: PartitionFacts, broker: number): ReplicaVerdict {
  const { state, move } = facts
  const note = noteOf(facts, broker)
  if (broker === state.leader) return { broker, role: 'leader', note }
  if (state.isr.includes(broker)) return { broker, role: 'in sync', note }
  if (move?.adding.includes(broker) === true) {
    const waits = state.leader < 0 ? 'it is waiting for a leader to copy from' : 'it has started copying'
    return { broker, role: 'copying', note: note ?? waits }
  }
  const fallback = note ?? (state.leader < 0 ? 'it is waiting for a leader' : 'it is catching up with the leader')
  if (state.elr?.includes(broker) === true)
    return { broker, role: 'eligible leader', note: `${fallback}; it has all acknowledged records` }
  return { broker, role: 'not in sync', note: fallback }
}

function noteOf({ state, brokers, replicas, leaderLogFailed }: PartitionFacts, broker: number): string | null {
  const known = brokers.find(({ id }) => id === broker)
  const facts = replicas.get(broker)
  if (known === undefined) return `broker ${broker} is not registered in the cluster`
  if (known.fenced) {
    const here = facts?.unreachable === undefined ? 'although it is reachable from here' : facts.unreachable
    return `broker ${broker} is fenced: the controller receives no heartbeats from it (${here})`
  }
  if (facts?.unreachable !== undefined) return `broker ${broker} cannot be queried: ${facts.unreachable}`
  if (facts === undefined) return null
  const missing = facts.logBytes === undefined
  if (missing && facts.offlineDirs.length > 0)
    return `broker ${broker} has no log for this partition in its online log directories; ${facts.offlineDirs.join(', ')} is offline`
  if (leaderLogFailed === true && broker === state.leader) return 'its log is damaged, or its files are missing'
  if (missing) return `broker ${broker} has no log for this partition yet`
  if (state.offline.includes(broker)) return `its log on broker ${broker} is offline`
  if (state.isr.includes(broker)) return moveOf(facts)
  const copy = copyOf(broker, state, replicas)
  return copy === undefined ? null : explainCopy(copy)
}

function moveOf({ move, logBytes = 0 }: ReplicaFacts): string | null {
  if (move === undefined) return null
  return `it is moving to the log directory ${move.to}: ${sizeText(move.copiedBytes)} of ${sizeText(logBytes)} copied`
}

/** Returns undefined if the replica is in sync, or if the size of either log is unknown. */
function copyOf(
  broker: number,
  { leader, isr }: PartitionState,
  replicas: PartitionFacts['replicas']
): Copy | undefined {
  const { logBytes: ownBytes, growth, limits } = replicas.get(broker) ?? {}
  const leaderBytes = replicas.get(leader)?.logBytes
  if (isr.includes(broker) || ownBytes === undefined || leaderBytes === undefined) return undefined
  return { ownBytes, leaderBytes, growth, limits }
}

function judgeAcksAll(facts: PartitionFacts): PartitionVerdict['acksAll'] {
  const { state, minInsyncReplicas, sites, move, leaderLogFailed } = facts
  const inSync = state.isr.length
  // min.insync.replicas is capped at the number of replicas.
  const required = Math.min(minInsyncReplicas, requiredReplicas(state.replicas, move))
  const inSyncSites = [...new Set(state.isr.flatMap((id) => sites?.siteOf(id) ?? []))]
  const sitesText = sites ? `; ${count(inSyncSites.length, 'site')} in sync, min.insync.racks is ${sites.needed}` : ''
  const isrText = `${count(inSync, 'replica')} in sync, min.insync.replicas is ${minInsyncReplicas}${sitesText}`
  const rejected = (text: string) => ({ accepted: false, text })
  if (state.leader < 0) return rejected(`there is no leader to accept writes (${isrText})`)
  if (leaderLogFailed === true)
    return rejected('reads and writes are rejected with KAFKA_STORAGE_ERROR, because the leader cannot use its log')
  const diskRejection = leaderDiskRejection(facts)
  if (diskRejection !== undefined) return rejected(diskRejection)
  const missing = count(required - inSync, 'more replica has', 'more replicas have')
  if (inSync < required)
    return rejected(`acks=all is rejected with NOT_ENOUGH_REPLICAS until ${missing} caught up (${isrText})`)
  if (!hasEnoughInSync(state, move, minInsyncReplicas, sites)) {
    const outside = `a replica outside ${inSyncSites.join(' and ') || 'the ISR'}`
    return rejected(`acks=all is rejected with NOT_ENOUGH_REPLICAS until ${outside} has caught up (${isrText})`)
  }
  return judgeMargin(facts, required, isrText)
}

/** A broker stays in the ISR for a while after it has failed, so only the replicas that responded count. */
function judgeMargin(facts: PartitionFacts, required: number, isrText: string): PartitionVerdict['acksAll'] {
  const { state, replicas, minInsyncReplicas, sites, move } = facts
  const isr = state.isr.filter((broker) => replicas.get(broker)?.unreachable === undefined)
  const unchecked = state.isr.length - isr.length
  const details = unchecked === 0 ? isrText : `${isrText}; ${count(unchecked, 'in-sync replica')} did not respond`
  const unknown = (reason: string) => ({
    accepted: false,
    text: `it is unknown whether acks=all is accepted, because ${reason} (${details})`
  })
  if (!isr.includes(state.leader)) return unknown('the leader cannot be queried')
  if (!hasEnoughInSync({ ...state, isr }, move, minInsyncReplicas, sites))
    return unknown('too few replicas can be queried')
  // With min.insync.racks, the outcome depends on which replicas fail, so the partition is only guaranteed to tolerate
  // one failure.
  const spare = sites === undefined ? isr.length - required : 1
  const text = isBarelyEnough(isr, required, sites)
    ? 'is accepted, but would be rejected after the loss of one more replica'
    : `is accepted, even after the loss of ${count(spare, 'more replica')}`
  return { accepted: true, text: `acks=all ${text} (${details})` }
}

function whatToDo(facts: PartitionFacts, replicas: readonly ReplicaVerdict[]): string[] {
  const { topic, state, brokers, replicas: reported, move, leaderLogFailed } = facts
  const todo: string[] = []
  const isDown = (id: number): boolean => brokers.find((broker) => broker.id === id)?.fenced !== false
  if (state.leader < 0) {
    const complete = [...new Set([...state.isr, ...(state.elr ?? [])])]
    const which = complete.length === 0 ? (state.lastKnownElr ?? []) : complete
    todo.push(
      which.length > 0
        ? `bring back broker ${which.join(' or ')}: it has all acknowledged records and will become the leader immediately`
        : `no replica is known to have all records: if broker ${state.replicas.join(' or ')} has started without its volume, stop it, mount the volume and start it again`,
      `only if ${which.length > 0 ? 'that broker is' : 'all complete replicas are'} permanently lost, run an unclean election (kafka-leader-election --election-type UNCLEAN --topic ${topic} --partition ${state.partition}); any records that the new leader does not have will be lost`
    )
  }
  if (leaderLogFailed === true)
    todo.push(
      `check broker ${state.leader}'s logs for the cause; docs/runbooks/log-failed.md explains how to restore or discard the records`
    )
  if (move === undefined) todo.push(...sharedHosts(state.replicas, brokers))
  // A replica that is being removed does not need to catch up.
  const behind = replicas.filter(
    ({ role, broker }) => !['leader', 'in sync'].includes(role) && move?.removing.includes(broker) !== true
  )
  const down = behind.map(({ broker }) => broker).filter(isDown)
  if (down.length > 0 && state.leader >= 0) todo.push(`start broker ${down.join(', ')}; it will catch up automatically`)
  for (const { broker, role } of behind) {
    const dirs = reported.get(broker)?.offlineDirs ?? []
    if (dirs.length > 0) todo.push(`check the disk of ${dirs.join(', ')} on broker ${broker}, then restart that broker`)
    else if (state.leader >= 0 && !isDown(broker) && reported.get(broker)?.unreachable === undefined) {
      const copy = copyOf(broker, state, reported)
      const binding = copy !== undefined && copy.leaderBytes > copy.ownBytes ? bindingLimits(copy) : []
      const keys = binding.map((limit) => `${limit.key} of broker ${limit.broker}`).join(' and ')
      if (binding.length > 0) todo.push(`raise ${keys}, or remove ${binding.length > 1 ? 'them' : 'it'}`)
      else if (role !== 'copying' && leaderLogFailed !== true && reported.get(broker)?.shortDir === undefined)
        todo.push(`wait for broker ${broker} to catch up; if it makes no progress, see its log`)
    }
  }
  return todo
}

/** Warns if several replicas share a host even though another host in the same rack has no replica. */
function sharedHosts(replicas: readonly number[], brokers: readonly KnownBroker[]): string[] {
  const members = brokers.filter(({ id }) => replicas.includes(id))
  const used = new Set(members.map(({ host }) => host))
  const free = brokers.filter(({ host, fenced }) => !fenced && !used.has(host))
  return [...groupBy(members, ({ host }) => host)].flatMap(([host, sharing]) => {
    const canLeave = sharing.some(({ rack }) => free.some((other) => other.rack === rack))
    if (sharing.length < 2 || !canLeave) return []
    const ids = sharing.map(({ id }) => id).join(' and ')
    return `brokers ${ids} run on one host, ${host}, so a single failure can take both replicas down: \`gregor balance\` shows when one of the replicas will be moved`
  })
}
