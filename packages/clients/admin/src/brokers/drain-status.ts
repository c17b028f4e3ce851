import { type Cluster, partitionText, type TopicPartition, unlessFailed } from '@gregor/client'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { planBalance } from '../moves/balance.ts'
import { copySizes } from '../moves/copy-sizes.ts'
import { logSizes } from '../moves/log-sizes.ts'
import { type Move, movesOf } from '../moves/moves.ts'
import { isDraining } from './draining.ts'
import { knownBroker } from './known.ts'

const stuckReplica = s.object({
  ...s.partitionFields,
  reason: s.string('Why the replica is stuck. The text begins with the name of the partition.')
})

export type StuckReplica = s.Infer<typeof stuckReplica>

const drainStatusFields = {
  broker: s.integer(),
  state: s.oneOf(['draining', 'drained', 'not draining']),
  up: s.boolean('False if the broker is fenced.'),
  replicas: s.integer('The number of replicas that are still on the broker.'),
  bytes: s.number('The number of bytes left to copy, based on the log sizes that brokers report.'),
  moving: s.integer('The number of replicas that are being moved, excluding stuck replicas.'),
  stuck: s.array(stuckReplica, 'Replicas that currently cannot leave the broker.')
}

export const drainStatusSchema = s.object(drainStatusFields)

export type DrainStatus = s.Infer<typeof drainStatusSchema>

export const drainPreviewSchema = s.object({
  ...drainStatusFields,
  warning: s.optional(
    s.string('Why the replicas may not fit, for example because the disk usage of a broker is unknown.')
  )
})

export type DrainPreview = s.Infer<typeof drainPreviewSchema>

interface LeftPartition extends TopicPartition {
  readonly leader: number
  readonly replicas: readonly number[]
  readonly move: Move | undefined
}

export async function drainStatus(
  session: Session,
  id: number,
  reasonsOf = () => reasonsOfController(session, id)
): Promise<DrainStatus> {
  const { cluster } = session
  const broker = await knownBroker(cluster, id)
  const draining = await isDraining(cluster, broker)
  const moves = await movesOf(cluster)
  const { topics, brokers } = await cluster.metadata(null)
  const live = new Set(brokers.map(({ nodeId }) => nodeId))
  const left = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicaNodes }) => replicaNodes.includes(id))
      .map(({ partitionIndex, leaderId, replicaNodes }): LeftPartition => {
        const place = { topic: name ?? '', partition: partitionIndex }
        return { ...place, leader: leaderId, replicas: replicaNodes, move: moves.get(partitionText(place)) }
      })
  )
  const seen = left.flatMap((partition) => obstacleOf(partition, id, live) ?? [])
  const isStuck = new Set(seen.map(partitionText))
  const others = left.filter((partition) => !isStuck.has(partitionText(partition)))
  const waiting = new Set(others.filter(({ move }) => move?.removing.includes(id) !== true).map(partitionText))
  const reported = draining && waiting.size > 0 ? await reasonsOf() : []
  const stuck = [...seen, ...reported.filter((replica) => waiting.has(partitionText(replica)))]
  const bytes = await bytesLeft(cluster, left, broker.fenced ? undefined : id)
  const state = !draining ? 'not draining' : left.length === 0 ? 'drained' : 'draining'
  const moving = others.length - waiting.size
  return { broker: id, state, up: !broker.fenced, replicas: left.length, bytes, moving, stuck }
}

/** Checks whether a move is blocked by a missing leader or a dead target broker. Does not query the controller. */
function obstacleOf(partition: LeftPartition, id: number, live: ReadonlySet<number>): StuckReplica | undefined {
  const { topic, leader, replicas, move } = partition
  const name = partitionText(partition)
  const others = replicas.filter((broker) => broker !== id && move?.adding.includes(broker) !== true)
  const stuck = (reason: string): StuckReplica => ({ topic, partition: partition.partition, reason })
  if (leader < 0 && others.length === 0) {
    return stuck(
      `${name} has its only replica on broker ${id}, which is down: start the broker, or discard the records with \`gregor brokers remove ${id} --accept-loss\``
    )
  }
  if (leader < 0) return stuck(`${name} has no leader: \`gregor why ${name}\` shows which broker must come back`)
  const down = move?.adding.filter((broker) => !live.has(broker)) ?? []
  if (down.length === 0) return undefined
  return stuck(`${name} is moving to broker ${down.join(', ')}, which is down: start that broker`)
}

/**
 * `source` is the broker that is being drained. If that broker is down, `source` is undefined, and the sizes come from
 * the partition leaders instead.
 */
async function bytesLeft(cluster: Cluster, left: readonly LeftPartition[], source?: number): Promise<number> {
  const sourceOf = ({ leader }: LeftPartition): number => source ?? leader
  const brokersOf = (at: LeftPartition) => [sourceOf(at), ...(at.move?.adding ?? [])].filter((broker) => broker >= 0)
  const logs = left.flatMap((at) => brokersOf(at).map((broker) => [broker, at] as const))
  const sizes = await logSizes(cluster, logs)
  const toCopy = await copySizes(cluster, left)
  return left.reduce((sum, partition) => {
    const copied = partition.move?.adding.map((broker) => sizes(broker, partition) ?? 0) ?? []
    const bytes =
      toCopy(partition, sizes(sourceOf(partition), partition) ?? 0) - Math.min(...(copied.length === 0 ? [0] : copied))
    return sum + Math.max(bytes, 0)
  }, 0)
}

/** Returns the replicas that the controller cannot place, or an empty list if its admin server is unreachable. */
export async function reasonsOfController(session: Session, id: number): Promise<readonly StuckReplica[]> {
  const stuck = (await unlessFailed(planBalance.run(session, {})))?.stuck ?? []
  return stuck
    .filter(({ broker }) => broker === id)
    .map(({ topic, partition, text }) => ({ topic, partition, reason: text }))
}
