import { ConfigResourceType } from '@gregor/config'
import {
  aclOwnerOf,
  deletedEpochOf,
  deletedEpochRecord,
  isCopiedConfig,
  isReadOnly,
  linkOf,
  linksOf,
  type MetadataRecord,
  mirrorOf,
  mirrorRecord,
  ownedAclRecord,
  removeRecoveryPointRecord,
  type TopicImage
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { refusal, type Refusal } from '../outcome.ts'
import type { ControllerState } from '../state.ts'

/** Returns the reason why `gregor.version` cannot be lowered below `LINK_LEVEL`, if there is one. */
export function whatNeedsLinks({ image }: ControllerState): string | undefined {
  const [link] = linksOf(image)
  if (link !== undefined) return `That version does not support links. Delete link ${link.name} first.`
  const copied = [...image.topics.values()].find(({ id }) => mirrorOf(image, id) !== undefined)
  return copied && `Topic ${copied.name} was copied by a link, and that version cannot replicate its log.`
}

/** Rejects a change that only the source can make. `what` completes the sentence "Change … at the source". */
export function mirrorRefusal({ image }: ControllerState, topic: TopicImage, what: string): Refusal | undefined {
  const mirror = mirrorOf(image, topic.id)
  if (!isReadOnly(mirror)) return undefined
  return refusal(
    ErrorCode.POLICY_VIOLATION,
    `Topic ${topic.name} is a mirror of link ${mirror.link}. Change ${what} in the source cluster, and the link copies the change`
  )
}

/** The link would undo a local change of a copied config within seconds. */
export function copiedConfigRefusal(
  state: ControllerState,
  name: string,
  after: ReadonlyMap<string, string>
): Refusal | undefined {
  const { image } = state
  const topic = image.topicByName(name)!
  const mirror = mirrorOf(image, topic.id)
  if (!isReadOnly(mirror)) return undefined
  const link = linkOf(image, mirror.link)!
  const before = image.configOverrides(ConfigResourceType.topic, name)
  const changed = [...before.keys(), ...after.keys()].find(
    (key) => before.get(key) !== after.get(key) && isCopiedConfig(key, link)
  )
  return changed === undefined ? undefined : mirrorRefusal(state, topic, changed)
}

/** Once an operator has created or deleted an ACL, the link no longer owns it. */
export function disownedAcl({ image }: ControllerState, aclText: string): MetadataRecord[] {
  const link = aclOwnerOf(image, aclText)
  return link === undefined ? [] : [ownedAclRecord(link, aclText, false)]
}

/** Returns the records that must precede the removal of a topic that is or was a mirror. */
export function beforeMirrorRemoval({ image }: ControllerState, { id, partitions }: TopicImage): MetadataRecord[] {
  const mirror = mirrorOf(image, id)
  if (mirror === undefined) return []
  const epoch = partitions.reduce(
    (most, one) => Math.max(most, one.leaderEpoch, one.partitionEpoch),
    deletedEpochOf(image, id) ?? 0
  )
  return [deletedEpochRecord(id, epoch), removeRecoveryPointRecord(mirror.link, id), mirrorRecord(id, undefined)]
}
