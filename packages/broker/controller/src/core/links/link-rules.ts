import { NO_BROKER, type TopicId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import {
  hasLinks,
  isCopiedConfig,
  isReadOnly,
  kinds,
  type MetadataRecord,
  releasedSettings,
  storedRecoveryPointOf,
  type TopicImage
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { refusal, type Refusal } from '../outcome.ts'
import type { ControllerState } from '../state.ts'
import { withoutCut } from './store-cuts.ts'

/** Returns the reason why `gregor.version` cannot be lowered below `LINK_LEVEL`, if there is one. */
export function whatNeedsLinks({ image }: ControllerState): string | undefined {
  const [link] = image.links.values()
  if (link !== undefined) return `The target version does not support links. Delete link ${link.name} first.`
  const copied = [...image.topics.values()].find(({ id }) => image.mirrors.get(id) !== undefined)
  return (
    copied &&
    `Topic ${copied.name} was copied by a link, and the target version cannot replicate the log of such a topic.`
  )
}

/** Rejects a change that only the source can make. `what` completes the sentence "Change … at the source". */
export function mirrorRefusal({ image }: ControllerState, topic: TopicImage, what: string): Refusal | undefined {
  const mirror = image.mirrors.get(topic.id)
  if (!isReadOnly(mirror)) return undefined
  return refusal(
    ErrorCode.POLICY_VIOLATION,
    `Topic ${topic.name} is a mirror of link ${mirror.link}. Change ${what} in the source cluster, and the link will copy the change`
  )
}

/** Rejects a local change to a config that the link copies, because the link would undo the change within seconds. */
export function copiedConfigRefusal(
  state: ControllerState,
  name: string,
  after: ReadonlyMap<string, string>
): Refusal | undefined {
  const { image } = state
  const topic = image.topicByName(name)!
  const mirror = image.mirrors.get(topic.id)
  if (!isReadOnly(mirror)) return undefined
  const link = image.links.get(mirror.link)!
  const before = image.configOverrides(ConfigResourceType.topic, name)
  const changed = [...before.keys(), ...after.keys()].find(
    (key) => before.get(key) !== after.get(key) && isCopiedConfig(key, link)
  )
  return changed === undefined ? undefined : mirrorRefusal(state, topic, changed)
}

/** Once an operator has created or deleted an ACL, the link no longer owns it. */
export function disownedAcl({ image }: ControllerState, aclText: string): MetadataRecord[] {
  const link = image.aclOwners.get(aclText)
  return link === undefined ? [] : [kinds.aclOwners.record(aclText, undefined)]
}

/** Returns the records that must precede the removal of a topic that is or was a mirror. */
export function beforeMirrorRemoval(
  { image }: ControllerState,
  { id, name, partitions }: TopicImage
): MetadataRecord[] {
  const mirror = image.mirrors.get(id)
  if (mirror === undefined) return []
  const epoch = partitions.reduce(
    (most, one) => Math.max(most, one.leaderEpoch, one.partitionEpoch),
    image.deletedEpochs.get(id) ?? 0
  )
  return [
    ...releasedSettings(image, mirror.link, { resourceType: ConfigResourceType.topic, resourceName: name }),
    kinds.deletedEpochs.record(id, epoch),
    kinds.recoveryPoints.record(mirror.link, id, undefined),
    ...withoutCut(image, mirror.link, id),
    kinds.mirrors.record(id, undefined)
  ]
}

/**
 * Removes a topic's stored recovery point and cut if a new leader was neither in sync nor eligible, because that leader
 * may be missing records that they cover.
 */
export function voidedRecoveryPoints({ image }: ControllerState, records: readonly MetadataRecord[]): MetadataRecord[] {
  if (!hasLinks(image)) return []
  const topicIds = new Set<TopicId>()
  for (const record of records) {
    if (record.type !== 'partition' || record.leader === NO_BROKER) continue
    const before = image.partition(record.topicId, record.partition)
    if (before === undefined || before.isr.includes(record.leader) || before.elr.includes(record.leader)) continue
    // When a reassignment completes, a single change can add a new replica to the ISR and make it the leader.
    if (before.leader === NO_BROKER || record.replicas.includes(before.leader)) topicIds.add(record.topicId)
  }
  return [...topicIds].flatMap((topicId) => {
    const link = image.mirrors.get(topicId)?.link
    if (link === undefined) return []
    const isStored = storedRecoveryPointOf(image, link, topicId) !== undefined
    return [
      ...(isStored ? [kinds.recoveryPoints.record(link, topicId, undefined)] : []),
      ...withoutCut(image, link, topicId)
    ]
  })
}
