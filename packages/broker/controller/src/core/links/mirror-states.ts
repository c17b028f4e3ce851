import { LeaderEpoch, ok, PartitionEpoch, PartitionIndex } from '@gregor/base'
import {
  isReadOnly,
  kinds,
  type Link,
  type LinkChange,
  type MetadataRecord,
  type Mirror,
  type PartitionImage,
  type PartitionRecord,
  partitionRecord,
  PROMOTION_EPOCHS,
  type TopicImage
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { reject } from '../outcome.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import type { Consequences } from '../tier/tier-configs.ts'
import { linkAfterMove } from './linked-jobs.ts'

/**
 * A Java client ignores metadata whose leader epoch is lower than one that it has seen (KIP-320). A mirror's epoch
 * therefore stays this far ahead of the source's.
 */
export const EPOCH_HEADROOM = 100

/** A leader epoch has 31 bits, and the mirror needs further epochs for its own elections and promotions. */
const SOURCE_EPOCH_MAX = 2_000_000_000

export function checkSourceEpochs(epochs: readonly number[]): Consequences {
  const epoch = epochs.find((one) => one > SOURCE_EPOCH_MAX)
  if (epoch === undefined) return ok([])
  return reject(
    ErrorCode.INVALID_REQUEST,
    `The source's leader epoch ${epoch} is above the limit of ${SOURCE_EPOCH_MAX}`
  )
}

export const withEpoch = (partition: PartitionImage, leaderEpoch: number): PartitionRecord => ({
  ...partitionRecord(partition),
  leaderEpoch: LeaderEpoch(leaderEpoch),
  partitionEpoch: PartitionEpoch(partition.partitionEpoch + 1)
})

export const highestEpochOf = (topic: TopicImage | undefined): number =>
  topic?.partitions.reduce<number>((highest, { leaderEpoch }) => Math.max(highest, leaderEpoch), 0) ?? 0

/**
 * Treats the partitions that are added to a former mirror as if they had been promoted while empty. The old source may
 * have partitions with the same numbers, and if both sides used the same epochs, their records could not be told apart
 * when the link is reversed.
 */
export function asPromoted(
  { image }: ControllerState,
  topic: TopicImage,
  added: readonly PartitionRecord[]
): readonly MetadataRecord[] {
  const mirror = image.mirrors.get(topic.id)
  if (mirror?.promotionPoints?.length !== topic.partitions.length) return added
  const leaderEpoch = LeaderEpoch(highestEpochOf(topic))
  const points = added.map(() => ({ offset: 0, sourceEpoch: leaderEpoch - PROMOTION_EPOCHS }))
  return [
    ...added.map((partition) => ({ ...partition, leaderEpoch })),
    kinds.mirrors.record(topic.id, { ...mirror, promotionPoints: [...mirror.promotionPoints, ...points] })
  ]
}

export function raiseEpochs(
  { image }: ControllerState,
  { partitions }: LinkChange & { readonly kind: 'raise-epochs' }
): Consequences {
  const checked = checkSourceEpochs(partitions.map(({ sourceEpoch }) => sourceEpoch))
  if (!checked.ok) return checked
  const raised = new Map<PartitionImage, number>()
  for (const { topicId, partition: index, sourceEpoch } of partitions) {
    const partition = image.partition(topicId, PartitionIndex(index))
    if (partition === undefined || !isReadOnly(image.mirrors.get(topicId))) continue
    raised.set(partition, Math.max(raised.get(partition) ?? partition.leaderEpoch + 1, sourceEpoch + EPOCH_HEADROOM))
  }
  return ok(Array.from(raised, ([partition, epoch]) => withEpoch(partition, epoch)))
}

export function moveMirrors(
  { image }: ControllerState,
  link: Link,
  { transitions, linkState }: LinkChange & { readonly kind: 'move-mirrors' },
  { wallMs }: OperationContext
): Consequences {
  const epochs: MetadataRecord[] = []
  const states: MetadataRecord[] = []
  const writable = new Set<string>()
  for (const { from, topicId, state, problem, promotionPoints, lostMs, allowsTorn } of transitions) {
    const topic = image.topics.get(topicId)
    const before = image.mirrors.get(topicId)
    if (topic === undefined || before?.link !== link.name) {
      const name = topic?.name ?? `with id ${topicId}`
      return reject(ErrorCode.UNKNOWN_TOPIC_ID, `Topic ${name} is not a mirror of link ${link.name}`)
    }
    const isAllowed = isReadOnly(before) && from.includes(before.state)
    if (!isAllowed && before.state === state) continue
    if (!isAllowed) {
      const message = `The state of mirror ${topic.name} has changed to ${before.state} in the meantime`
      return reject(ErrorCode.INVALID_REQUEST, message)
    }
    const history = before.state === state ? {} : { sinceMs: wallMs, previousState: before.state }
    const after: Mirror = { ...before, ...history, state, problem, promotionPoints, lostMs, allowsTorn }
    states.push(kinds.mirrors.record(topicId, after))
    if (state !== 'promoted' && state !== 'failed-over') continue
    if (promotionPoints?.length !== topic.partitions.length) {
      return reject(ErrorCode.INVALID_REQUEST, `Topic ${topic.name} has gained partitions in the meantime`)
    }
    writable.add(topic.name)
    for (const partition of topic.partitions)
      epochs.push(withEpoch(partition, partition.leaderEpoch + PROMOTION_EPOCHS))
  }
  // The records may span several log entries. This order ensures that no topic becomes writable before its epochs are
  // raised.
  return ok([...epochs, ...states, ...linkAfterMove(link, writable, linkState)])
}
