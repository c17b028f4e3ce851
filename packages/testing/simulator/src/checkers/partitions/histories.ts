import type { PartitionIndex, TopicId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { MetadataDelta, MetadataImage, PartitionImage } from '@gregor/metadata'
import type { PartitionHistory } from './history.ts'

/** The partition states in the metadata log, up to the highest index that any node has applied. */
export class Histories {
  readonly #histories = new Map<string, PartitionHistory>()
  readonly #onChanged: (history: PartitionHistory) => void
  #index = 0

  /** `onChanged` is called once for each partition state, when the first node applies that state. */
  constructor(onChanged: (history: PartitionHistory) => void) {
    this.#onChanged = onChanged
  }

  get(key: string): PartitionHistory | undefined {
    return this.#histories.get(key)
  }

  /** Stores the metadata that a process had already applied when it started. */
  noteImage(image: MetadataImage): void {
    if (image.appliedIndex <= this.#index) return
    this.#index = image.appliedIndex
    for (const { partitions } of image.topics.values()) for (const state of partitions) this.#noteState(state, image)
  }

  noteDelta(delta: MetadataDelta, image: MetadataImage): void {
    if (delta.configs.length > 0) for (const history of this.#histories.values()) noteConfig(history, image)
    const isNew = image.appliedIndex > this.#index
    if (isNew) this.#index = image.appliedIndex
    if (isNew && delta.configs.length > 0) for (const history of this.#histories.values()) noteFailover(history, image)
    for (const { after } of delta.partitions) {
      if (isNew) this.#noteState(after, image)
      else noteLeader(this.#historyOf(after), after)
    }
  }

  #noteState(state: PartitionImage, image: MetadataImage): void {
    const history = this.#historyOf(state)
    for (const broker of history.state.replicas) if (!state.replicas.includes(broker)) history.left.add(broker)
    history.state = state
    noteLeader(history, state)
    noteConfig(history, image)
    noteFailover(history, image)
    this.#onChanged(history)
  }

  #historyOf(state: PartitionImage): PartitionHistory {
    const key = keyOf(state.topicId, state.partition)
    let history = this.#histories.get(key)
    if (history === undefined) {
      history = {
        name: `${state.topic}-${state.partition}`,
        state,
        leaders: new Map(),
        committedEnd: 0,
        logStart: 0,
        exposures: new Map(),
        committed: new Map(),
        copies: new Map(),
        objects: new Map(),
        uploaded: new Map(),
        left: new Set(),
        strict: true,
        failover: undefined
      }
      this.#histories.set(key, history)
    }
    return history
  }
}

export function keyOf(topicId: TopicId, partition: PartitionIndex): string {
  return `${topicId} ${partition}`
}

/** Records the leader of an epoch, unless that epoch is already known from a later state in a snapshot. */
function noteLeader({ leaders }: PartitionHistory, { leaderEpoch, leader }: PartitionImage): void {
  if (!leaders.has(leaderEpoch)) leaders.set(leaderEpoch, leader)
}

/** The records beyond a failover's cut stop being committed. All rules still hold for the records below it. */
function noteFailover(history: PartitionHistory, image: MetadataImage): void {
  const { topicId, partition } = history.state
  const mirror = image.mirrors.get(topicId)
  const point = mirror?.state === 'failed-over' ? mirror.promotionPoints?.[partition] : undefined
  if (point?.removed === undefined || point.offset === history.failover?.offset) return
  const { offset } = point
  history.failover = { offset, leaderEpoch: image.partition(topicId, partition)!.leaderEpoch }
  history.committedEnd = Math.min(history.committedEnd, offset)
  for (const baseOffset of history.committed.keys()) if (baseOffset >= offset) history.committed.delete(baseOffset)
  for (const exposure of history.exposures.values()) {
    exposure.end = Math.min(exposure.end, offset)
    if ((exposure.lastBatch?.baseOffset ?? 0) >= offset) exposure.lastBatch = undefined
  }
}

/** Notes whether the topic's config permits data loss. */
function noteConfig(history: PartitionHistory, image: MetadataImage): void {
  const topic = image.configOverrides(ConfigResourceType.topic, history.state.topic)
  const brokers = image.configOverrides(ConfigResourceType.broker, '')
  const value = (key: string): string | undefined => topic.get(key) ?? brokers.get(key)
  if (value('unclean.leader.election.enable') === 'true' || value('flush.before.ack') === 'false')
    history.strict = false
}
