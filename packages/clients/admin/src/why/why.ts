import { type Address, type Cluster, failedLeaderLogs, InvalidInputError, KafkaError } from '@gregor/client'
import { list, table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { type KnownBroker, knownBrokers } from '../brokers/known.ts'
import { configsOf } from '../configs/resources.ts'
import { logDirsOf } from '../brokers/log-dirs.ts'
import { type Move, movesOf, wayText } from '../moves/moves.ts'
import { isTieredBy, tierReports } from '../tier/tier-reports.ts'
import { type PartitionState, topicStates } from '../topics/partitions.ts'
import { judgePartition, type PartitionVerdict, type ReplicaFacts } from './verdict.ts'
import { judgeTier, type TierVerdict } from './why-tier.ts'

/** How long the growth of logs is measured. */
const MEASURE_MS = 1000
const throttledKeys = ['leader.replication.throttled.replicas', 'follower.replication.throttled.replicas']

interface Explanation extends PartitionVerdict {
  readonly topic: string
  readonly minInsyncReplicas: number
  readonly move: Move | null
  /** Null unless the topic is tiered. */
  readonly tier: TierVerdict | null
}

/** `gregor why TOPIC-PARTITION`. */
export async function explainPartition(
  session: Session,
  name: string,
  admin?: Address
): Promise<Report & { readonly json: Explanation }> {
  const { cluster, clock, pause } = session
  const { topic, partition } = parseName(name)
  const [described] = await topicStates(cluster, [topic])
  const state = described?.partitions.find((candidate) => candidate.partition === partition)
  if (state === undefined)
    throw new KafkaError(
      `topic ${topic} has no partition ${partition}; it has ${described?.partitions.length ?? 0}, from 0`
    )
  const { brokers } = await knownBrokers(cluster)
  const configs = (await configsOf(cluster, [{ kind: 'topic', name: topic }])).get(`topic ${topic}`) ?? []
  const minInsyncReplicas = Number(configs.find((config) => config.name === 'min.insync.replicas')?.value ?? 1)
  const throttled = configs.some((config) => throttledKeys.includes(config.name) && (config.value ?? '') !== '')
  const askAll = async (ids: readonly number[]): Promise<Map<number, ReplicaFacts>> => {
    const brokerOf = (id: number): KnownBroker | undefined => brokers.find((candidate) => candidate.id === id)
    const answers = ids.map(async (id) => [id, await ask(cluster, brokerOf(id), { topic, partition })] as const)
    return new Map(await Promise.all(answers))
  }
  const first = await askAll(state.replicas)
  const behind = state.replicas.filter((id) => !state.isr.includes(id) && first.get(id)?.logBytes !== undefined)
  const isCopying = behind.length > 0 && first.get(state.leader)?.logBytes !== undefined
  const startMs = clock.monotonicMs()
  if (isCopying) await pause(MEASURE_MS)
  const later = isCopying ? await askAll([state.leader, ...behind]) : first
  const replicas = withGrowth(first, later, { leader: state.leader, behind, ms: clock.monotonicMs() - startMs })
  const move = (await movesOf(cluster)).get(name)
  const leaderLogFailed = (await failedLeaderLogs(cluster, [{ topic, partition }])).size > 0
  const facts = { topic, state, brokers, replicas, minInsyncReplicas, throttled, leaderLogFailed }
  const verdict = judgePartition(move === undefined ? facts : { ...facts, move })
  const tier = isTieredBy(configs) ? judgeTier(await tierReports(session, { topic, partition }, admin), replicas) : null
  const todo = [...verdict.todo, ...(tier?.todo ?? [])]
  const json = { topic, ...state, minInsyncReplicas, move: move ?? null, ...verdict, todo, tier }
  const healthy = verdict.status === 'healthy' && (tier?.troubles.length ?? 0) === 0
  return { json, text: explanationText(name, state, json), healthy }
}

function explanationText(name: string, state: PartitionState, explanation: Explanation): string {
  const { status, replicas, acksAll, move, tier, todo } = explanation
  const troubles = tier?.troubles ?? []
  const heads = status === 'healthy' && troubles.length > 0 ? troubles : [status, ...troubles]
  const leader = state.leader < 0 ? 'no leader' : `leader ${state.leader}`
  const rows = replicas.map(({ broker, role, note }) => [String(broker), role, note])
  return [
    `${name}: ${heads.join('; ')}`,
    `${leader} in epoch ${state.leaderEpoch}, ISR ${list(state.isr)}, ELR ${list(state.elr ?? [])}`,
    table(['broker', 'role', 'details'], rows),
    ...(move === null ? [] : [`It ${wayText(move)}.`]),
    acksAll.text,
    ...(tier?.sentences ?? []),
    ...(todo.length === 0 ? [] : ['What to do:', ...todo.map((step) => `- ${step}`)])
  ].join('\n')
}

/** Adds how fast the logs of those behind, and that of the leader, have grown between two answers. */
function withGrowth(
  first: ReadonlyMap<number, ReplicaFacts>,
  later: ReadonlyMap<number, ReplicaFacts>,
  { leader, behind, ms }: { readonly leader: number; readonly behind: readonly number[]; readonly ms: number }
): ReadonlyMap<number, ReplicaFacts> {
  const perSecond = (id: number): number | undefined => {
    const [before, after] = [first.get(id)?.logBytes, later.get(id)?.logBytes]
    return before === undefined || after === undefined || ms <= 0 ? undefined : (1000 * (after - before)) / ms
  }
  const written = perSecond(leader)
  const replicas = new Map(first)
  for (const id of behind) {
    const copied = perSecond(id)
    if (copied !== undefined && written !== undefined)
      replicas.set(id, { ...later.get(id)!, growth: { copied, written } })
  }
  return replicas
}

/** The partition follows the last dash, because topic names may contain dashes. */
export function parseName(name: string): { readonly topic: string; readonly partition: number } {
  const match = /^(.+)-(\d{1,9})$/.exec(name)
  if (match === null) throw new InvalidInputError(`${name}: expected topic and partition, as in orders-0`)
  return { topic: match[1]!, partition: Number(match[2]) }
}

async function ask(
  cluster: Cluster,
  broker: KnownBroker | undefined,
  place: { readonly topic: string; readonly partition: number }
): Promise<ReplicaFacts> {
  if (broker === undefined) return { unreachable: 'its address is unknown', offlineDirs: [] }
  try {
    const dirs = await logDirsOf(await cluster.at(broker), [place])
    const name = `${place.topic}-${place.partition}`
    const logBytes = dirs.flatMap(({ logs }) => logs.get(name) ?? [])[0]
    const freeBytes = dirs.find(({ logs }) => logs.has(name))?.usableBytes ?? null
    const move = dirs.flatMap(({ path, futures }) => {
      const copiedBytes = futures.get(name)
      return copiedBytes === undefined ? [] : { to: path, copiedBytes }
    })[0]
    return {
      offlineDirs: dirs.filter(({ offline }) => offline).map(({ path }) => path),
      ...(logBytes === undefined ? {} : { logBytes }),
      ...(freeBytes === null ? {} : { freeBytes }),
      ...(move === undefined ? {} : { move })
    }
  } catch (error) {
    if (error instanceof KafkaError) return { unreachable: error.message, offlineDirs: [] }
    throw error
  }
}
