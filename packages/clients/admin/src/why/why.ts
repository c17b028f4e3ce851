import {
  type Cluster,
  failedLeaderLogs,
  KafkaError,
  partitionText,
  type TopicPartition,
  unknownPartition
} from '@gregor/client'
import { type KnownBroker, knownBrokers } from '../brokers/known.ts'
import { logDirsOf } from '../brokers/log-dirs.ts'
import { configsOfOne } from '../configs/resources.ts'
import { copyLimits } from '../moves/copy-limits.ts'
import { moveFields, movesOf } from '../moves/moves.ts'
import { siteRules } from '../moves/site-rule.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { isTieredBy, tierReports } from '../tier/tier-reports.ts'
import { partitionStateFields, topicStates } from '../topics/partitions.ts'
import type { ReplicaFacts } from './partition-facts.ts'
import { judgePartition, verdictFields } from './verdict.ts'
import { judgeTier, tierVerdict } from './why-tier.ts'

/** The interval over which log growth is measured. */
const MEASURE_MS = 1000

export const explainPartition = operation({
  name: 'why partition',
  summary:
    'Explains the state of a partition: its leader, why replicas lag, whether acks=all is accepted, and what to do.',
  route: 'GET /why/partitions/{topic}/{partition}',
  permission: { cluster: 'Describe', topic: ['Describe', 'DescribeConfigs'] },
  input: s.object(s.partitionInput),
  result: s.object({
    topic: s.string(),
    ...partitionStateFields,
    minInsyncReplicas: s.integer(),
    move: s.nullable(s.object(moveFields, 'The reassignment in progress.')),
    ...verdictFields,
    tier: s.nullable(tierVerdict)
  }),
  async run(session, { topic, partition }) {
    const { cluster, clock, pause } = session
    const place = { topic, partition }
    const partitions = (await topicStates(cluster, [topic]))[0]?.partitions ?? []
    const state = partitions.find((candidate) => candidate.partition === partition)
    if (state === undefined) throw unknownPartition(place, partitions.length)
    const { brokers } = await knownBrokers(cluster)
    const configs = await configsOfOne(cluster, { kind: 'topic', name: topic })
    const minInsyncReplicas = Number(configs.find((config) => config.name === 'min.insync.replicas')?.value ?? 1)
    const minInsyncRacks = Number(configs.find((config) => config.name === 'min.insync.racks')?.value ?? 1)
    const queryAll = async (ids: readonly number[]): Promise<Map<number, ReplicaFacts>> => {
      const brokerOf = (id: number): KnownBroker | undefined => brokers.find((candidate) => candidate.id === id)
      const responses = ids.map(async (id) => [id, await queryReplica(cluster, brokerOf(id), place)] as const)
      return new Map(await Promise.all(responses))
    }
    const first = await queryAll(state.replicas)
    const behind = state.replicas.filter((id) => !state.isr.includes(id) && first.get(id)?.logBytes !== undefined)
    const isCopying = behind.length > 0 && first.get(state.leader)?.logBytes !== undefined
    const startMs = clock.monotonicMs()
    if (isCopying) await pause(MEASURE_MS)
    const later = isCopying ? await queryAll([state.leader, ...behind]) : first
    const replicas = withGrowth(first, later, { leader: state.leader, behind, ms: clock.monotonicMs() - startMs })
    const move = (await movesOf(cluster)).get(partitionText(place))
    const limitsOf = copyLimits(cluster, { brokers, topicConfigs: configs })
    const source = { topic, ...state, adding: move?.adding ?? [], removing: move?.removing ?? [] }
    const measured = [...replicas].filter(([, { growth }]) => growth !== undefined)
    await Promise.all(
      measured.map(async ([id, own]) => replicas.set(id, { ...own, limits: await limitsOf(source, id) }))
    )
    const leaderLogFailed = (await failedLeaderLogs(cluster, [place])).size > 0
    const sites = siteRules(brokers)(minInsyncRacks, state.replicas, move)
    const facts = { topic, state, brokers, replicas, minInsyncReplicas, sites, leaderLogFailed, move }
    const verdict = judgePartition(facts)
    const tier = isTieredBy(configs) ? judgeTier(await tierReports(session, { topic, partition }), replicas) : null
    const todo = [...verdict.todo, ...(tier?.todo ?? [])]
    return { topic, ...state, minInsyncReplicas, move: move ?? null, ...verdict, todo, tier }
  }
})

function withGrowth(
  first: ReadonlyMap<number, ReplicaFacts>,
  later: ReadonlyMap<number, ReplicaFacts>,
  { leader, behind, ms }: { readonly leader: number; readonly behind: readonly number[]; readonly ms: number }
): Map<number, ReplicaFacts> {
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

async function queryReplica(
  cluster: Cluster,
  broker: KnownBroker | undefined,
  place: TopicPartition
): Promise<ReplicaFacts> {
  if (broker === undefined) return { unreachable: 'its address is unknown', offlineDirs: [] }
  try {
    const dirs = await logDirsOf(await cluster.at(broker), [place])
    const name = partitionText(place)
    const dir = dirs.find(({ logs }) => logs.has(name))
    const move = dirs.flatMap(({ path, futures, isShort }) => {
      const copiedBytes = futures.get(name)
      return copiedBytes === undefined ? [] : { to: path, copiedBytes, isShort }
    })[0]
    return {
      offlineDirs: dirs.filter(({ offline }) => offline).map(({ path }) => path),
      logBytes: dir?.logs.get(name),
      freeBytes: dir?.usableBytes ?? undefined,
      shortDir: dir?.isShort === true ? dir.path : undefined,
      hasMissingRecords: dir?.withMissingRecords.has(name),
      move
    }
  } catch (error) {
    if (error instanceof KafkaError) return { unreachable: error.message, offlineDirs: [] }
    throw error
  }
}
