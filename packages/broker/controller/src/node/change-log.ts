import { NO_BROKER, type Logger } from '@gregor/base'
import type { MetadataDelta, MetadataImage, PartitionImage } from '@gregor/metadata'
import { electionKind } from '../core/election-kind.ts'

/** If a batch has more than this many changes of one kind, they are summarized in one line. */
const LINES_MAX = 20

/** Logs one line for each leader change, ISR change and fenced broker. `isStopping` refers to this node. */
export function logDelta(
  logger: Logger,
  delta: MetadataDelta,
  image: MetadataImage,
  { isStopping }: { readonly isStopping: boolean }
): void {
  logBrokers(logger, delta, image)
  logTopics(logger, delta, image)
  logUncleanElections(logger, delta)
  const changed = delta.partitions.filter((change) => change.before !== undefined)
  if (changed.length <= LINES_MAX) {
    for (const { before, after } of changed) {
      // Every partition loses its leader when the whole cluster stops. A controller that keeps running still warns.
      const isShutdown = isStopping && image.brokers.get(before!.leader)?.inControlledShutdown === true
      logPartition(logger, before!, after, { isShutdown })
    }
    return
  }
  const moved = changed.filter(({ before, after }) => before!.leader !== after.leader)
  const offline = changed.filter(({ after }) => after.leader === NO_BROKER)
  const counts = { partitions: changed.length, leaderChanges: moved.length, withoutLeader: offline.length }
  logger.info(counts, 'partitions changed')
}

function logUncleanElections(logger: Logger, delta: MetadataDelta): void {
  const unclean = delta.partitions.filter(({ before, after }) => electionKind(before, after) === 'unclean')
  if (unclean.length === 0) return
  const first = unclean.slice(0, LINES_MAX).map(({ after }) => `${after.topic}-${after.partition}`)
  logger.warn(
    { partitions: unclean.length, first },
    'unclean leader election: the new leader may be missing acknowledged records'
  )
}

function logTopics(logger: Logger, delta: MetadataDelta, image: MetadataImage): void {
  const { removedTopics } = delta
  if (removedTopics.length > LINES_MAX) {
    const names = removedTopics.slice(0, LINES_MAX).map(({ name }) => name)
    logger.info({ topics: removedTopics.length, first: names }, 'topics deleted')
  } else for (const { id, name } of removedTopics) logger.info({ topic: name, topicId: id }, 'topic deleted')
  const partitions = delta.partitions.filter(({ before }) => before === undefined)
  const created = new Set(partitions.map(({ after }) => after.topic))
  if (created.size > LINES_MAX) {
    logger.info({ topics: created.size, partitions: partitions.length }, 'partitions created')
    return
  }
  for (const topic of created) {
    logger.info({ topic, partitions: image.topicByName(topic)?.partitions.length }, 'partitions created')
  }
}

function logBrokers(logger: Logger, delta: MetadataDelta, image: MetadataImage): void {
  for (const id of delta.brokers) {
    const broker = image.brokers.get(id)
    if (broker === undefined) logger.info({ broker: id }, 'broker unregistered')
    else if (broker.inControlledShutdown && !broker.fenced) logger.info({ broker: id }, 'broker is shutting down')
    // A newly registered broker is fenced until it has caught up. This is not a failure.
    else if (broker.epoch === image.appliedIndex) logger.info({ broker: id, epoch: broker.epoch }, 'broker registered')
    else logger.info({ broker: id, epoch: broker.epoch }, broker.fenced ? 'broker is fenced' : 'broker is unfenced')
  }
}

function logPartition(
  logger: Logger,
  before: PartitionImage,
  after: PartitionImage,
  { isShutdown }: { readonly isShutdown: boolean }
): void {
  const { topic, partition, leader, leaderEpoch, replicas, isr, elr } = after
  const place = { topic, partition, leader, leaderEpoch, isr, ...(elr.length > 0 ? { elr } : {}) }
  if (before.replicas.join() !== replicas.join()) {
    logger.info({ ...place, replicas, replicasBefore: before.replicas }, 'replicas changed')
  } else if (before.leader === leader) logger.info({ ...place, isrBefore: before.isr }, 'ISR changed')
  else {
    const fields = { ...place, leaderBefore: before.leader }
    if (leader !== NO_BROKER) logger.info(fields, 'leader elected')
    else if (isShutdown) logger.info(fields, 'partition stops with its last in-sync replica')
    else logger.warn(fields, 'partition has no leader')
  }
}
