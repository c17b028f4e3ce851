import { sizeText } from '@gregor/base'
import { count } from '@gregor/base/format'
import type { KnownBroker } from '../brokers/known.ts'
import { type Move, requiredReplicas } from '../moves/moves.ts'
import * as s from '../schema.ts'
import type { PartitionState } from '../topics/partitions.ts'
import { sharedHosts } from './shared-hosts.ts'
import { type Copy, explainCopy, fallsBehind, type Growth } from './copy.ts'

/** What the broker of a replica reports about it. */
export interface ReplicaFacts {
  /** Why the broker could not be asked; undefined = it answered. */
  readonly unreachable?: string
  /** Size of its log; undefined = it has none. */
  readonly logBytes?: number
  /** Free room in the log dir that has it. */
  readonly freeBytes?: number
  /** For a replica that is behind: how fast it copies, if that was measured. */
  readonly growth?: Growth
  /** Offline log dirs of the broker. */
  readonly offlineDirs: readonly string[]
  /** The log dir to which the log moves, and what is copied. */
  readonly move?: { readonly to: string; readonly copiedBytes: number }
}

export interface PartitionFacts {
  readonly topic: string
  readonly state: PartitionState
  readonly brokers: readonly KnownBroker[]
  readonly replicas: ReadonlyMap<number, ReplicaFacts>
  readonly minInsyncReplicas: number
  /** Whether configs of the topic limit how fast replicas copy. */
  readonly throttled?: boolean
  /** The leader cannot use its log. */
  readonly leaderLogFailed?: boolean
  /** Set while the partition moves to other brokers. */
  readonly move?: Move
}

const replicaVerdict = s.object({
  broker: s.integer(),
  role: s.oneOf(['leader', 'in sync', 'eligible leader', 'not in sync', 'copying']),
  note: s.nullable(s.string('Why the replica is not in sync, or what is wrong with it.'))
})

type ReplicaVerdict = s.Infer<typeof replicaVerdict>

export const verdictFields = {
  status: s.oneOf(['healthy', 'under-replicated', 'below min.insync.replicas', 'offline']),
  replicas: s.array(replicaVerdict),
  acksAll: s.object({ accepted: s.boolean(), text: s.string() }, 'Whether writes with acks=all are accepted.'),
  todo: s.array(s.string(), 'The suggested actions.')
}

type PartitionVerdict = s.ObjectOf<typeof verdictFields>

/** The state of a partition, its reasons, and what to do about it. */
export function judgePartition(facts: PartitionFacts): PartitionVerdict {
  const { state } = facts
  const replicas = state.replicas.map((broker) => judgeReplica(facts, broker))
  const acksAll = judgeAcksAll(facts)
  return { status: statusOf(facts), replicas, acksAll, todo: whatToDo(facts, replicas) }
}

function statusOf({ state, minInsyncReplicas, move, leaderLogFailed }: PartitionFacts): PartitionVerdict['status'] {
  if (state.leader < 0 || leaderLogFailed === true) return 'offline'
  const required = requiredReplicas(state.replicas, move)
  if (state.isr.length < Math.min(minInsyncReplicas, required)) return 'below min.insync.replicas'
  return state.isr.length < required ? 'under-replicated' : 'healthy'
}

function judgeReplica(facts: PartitionFacts, broker: number): ReplicaVerdict {
  const { state, move } = facts
  const note = noteOf(facts, broker)
  if (broker === state.leader) return { broker, role: 'leader', note }
  if (state.isr.includes(broker)) return { broker, role: 'in sync', note }
  if (move?.adding.includes(broker) === true) {
    const waits = state.leader < 0 ? 'it waits for a leader to copy from' : 'it has begun to copy'
    return { broker, role: 'copying', note: note ?? waits }
  }
  const fallback = note ?? (state.leader < 0 ? 'it waits for a leader' : 'it is catching up with the leader')
  if (state.elr?.includes(broker) === true)
    return { broker, role: 'eligible leader', note: `${fallback}; it has all acknowledged records` }
  return { broker, role: 'not in sync', note: fallback }
}

function noteOf({ state, brokers, replicas, leaderLogFailed }: PartitionFacts, broker: number): string | null {
  const known = brokers.find(({ id }) => id === broker)
  const facts = replicas.get(broker)
  if (known === undefined) return `broker ${broker} is not registered in the cluster`
  if (known.fenced) {
    const here = facts?.unreachable === undefined ? 'although it answers from here' : facts.unreachable
    return `broker ${broker} is fenced: the controller does not hear from it (${here})`
  }
  if (facts?.unreachable !== undefined) return `broker ${broker} cannot be asked: ${facts.unreachable}`
  if (facts === undefined) return null
  const missing = facts.logBytes === undefined
  if (missing && facts.offlineDirs.length > 0)
    return `broker ${broker} has no log of it in its online log dirs; ${facts.offlineDirs.join(', ')} is offline`
  if (leaderLogFailed === true && broker === state.leader) return 'its log is damaged, or its disk is missing'
  if (missing) return `broker ${broker} has no log of it yet`
  if (state.offline.includes(broker)) return `its log on broker ${broker} is offline`
  if (state.isr.includes(broker)) return moveOf(facts)
  const copy = copyOf(broker, state, replicas)
  return copy === undefined ? null : explainCopy(copy)
}

function moveOf({ move, logBytes = 0 }: ReplicaFacts): string | null {
  if (move === undefined) return null
  return `it moves to the log dir ${move.to}: ${sizeText(move.copiedBytes)} of ${sizeText(logBytes)} are copied`
}

/** Undefined for a replica that is in sync, or when one of the two logs is not known. */
function copyOf(
  broker: number,
  { leader, isr }: PartitionState,
  replicas: ReadonlyMap<number, ReplicaFacts>
): Copy | undefined {
  const { logBytes: ownBytes, growth } = replicas.get(broker) ?? {}
  const leaderBytes = replicas.get(leader)?.logBytes
  if (isr.includes(broker) || ownBytes === undefined || leaderBytes === undefined) return undefined
  return { ownBytes, leaderBytes, ...(growth === undefined ? {} : { growth }) }
}

function judgeAcksAll({
  state,
  minInsyncReplicas,
  move,
  leaderLogFailed
}: PartitionFacts): PartitionVerdict['acksAll'] {
  const inSync = state.isr.length
  // As many as it has, if that is less.
  const least = Math.min(minInsyncReplicas, requiredReplicas(state.replicas, move))
  const stands = `${count(inSync, 'replica')} in sync, min.insync.replicas is ${minInsyncReplicas}`
  if (state.leader < 0) return { accepted: false, text: `there is no leader to take records (${stands})` }
  if (leaderLogFailed === true)
    return {
      accepted: false,
      text: 'reads and writes are refused with KAFKA_STORAGE_ERROR, because the leader cannot use its log'
    }
  if (inSync < least)
    return {
      accepted: false,
      text: `acks=all is refused with NOT_ENOUGH_REPLICAS until ${count(least - inSync, 'more replica')} caught up (${stands})`
    }
  const spare = inSync - least
  const text =
    spare === 0
      ? 'is accepted, but would be refused after the loss of one more replica'
      : `is accepted, also after the loss of ${spare} more`
  return { accepted: true, text: `acks=all ${text} (${stands})` }
}

function whatToDo(
  { topic, state, brokers, replicas: asked, throttled, move, leaderLogFailed }: PartitionFacts,
  replicas: readonly ReplicaVerdict[]
): string[] {
  const todo: string[] = []
  const away = (id: number): boolean => brokers.find((broker) => broker.id === id)?.fenced !== false
  if (state.leader < 0) {
    const complete = [...new Set([...state.isr, ...(state.elr ?? [])])]
    const which = complete.length === 0 ? (state.lastKnownElr ?? []) : complete
    if (which.length > 0)
      todo.push(`bring back broker ${which.join(' or ')}: it has all acknowledged records and leads at once`)
    else
      todo.push(
        `no replica is known to have all records: if broker ${state.replicas.join(' or ')} has started without its volume, stop it, mount the volume and start it again`
      )
    todo.push(
      `only if ${which.length > 0 ? 'that is' : 'all complete replicas are'} lost for good: an unclean election (kafka-leader-election --election-type UNCLEAN --topic ${topic} --partition ${state.partition}) elects another leader, and loses the records that it does not have`
    )
  }
  if (leaderLogFailed === true)
    todo.push(
      `the log of broker ${state.leader} names the cause; docs/runbooks/log-failed.md explains how to restore the records or give them up`
    )
  if (move === undefined) todo.push(...sharedHosts(state.replicas, brokers))
  // A replica that leaves need not catch up.
  const behind = replicas.filter(
    ({ role, broker }) => !['leader', 'in sync'].includes(role) && move?.removing.includes(broker) !== true
  )
  const down = behind.map(({ broker }) => broker).filter(away)
  if (down.length > 0 && state.leader >= 0) todo.push(`start broker ${down.join(', ')}; it catches up on its own`)
  for (const { broker, role } of behind) {
    const dirs = asked.get(broker)?.offlineDirs ?? []
    if (dirs.length > 0) todo.push(`check the disk of ${dirs.join(', ')} on broker ${broker}, then restart that broker`)
    else if (state.leader >= 0 && !away(broker) && asked.get(broker)?.unreachable === undefined) {
      const copy = copyOf(broker, state, asked)
      const isTooSlow = throttled === true && copy !== undefined && fallsBehind(copy)
      if (isTooSlow)
        todo.push(
          `raise leader.replication.throttled.rate of broker ${state.leader} and follower.replication.throttled.rate of broker ${broker}, or remove them`
        )
      else if (role !== 'copying')
        todo.push(`wait for broker ${broker} to catch up; if it makes no progress, see its log`)
    }
  }
  return todo
}
