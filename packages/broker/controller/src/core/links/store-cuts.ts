import { err, ok, type TopicId } from '@gregor/base'
import {
  CUTS_LEVEL,
  epochSumOf,
  gregorVersion,
  isNewCut,
  isReadOnly,
  kinds,
  type LinkChange,
  linkManagerOf,
  type MetadataImage,
  type MetadataRecord
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { raiseFeature } from '../feature-levels.ts'
import { reject } from '../outcome.ts'
import type { ControllerState } from '../state.ts'
import type { Consequences } from '../tier/tier-configs.ts'

export function storeCuts(
  state: ControllerState,
  { link, manager, cuts }: LinkChange & { readonly kind: 'store-cuts' }
): Consequences {
  const { image } = state
  if (manager !== linkManagerOf(image))
    return reject(ErrorCode.FENCED_LEADER_EPOCH, `Broker ${manager} no longer manages links`)
  const records: MetadataRecord[] = []
  for (const { epochSum, ...cut } of cuts) {
    const { topicId, ...stored } = cut
    const mirror = image.mirrors.get(topicId)
    // A failover reads the cut once the mirror is closing, so the cut must not move after that.
    const isOpen = isReadOnly(mirror) && mirror.link === link && mirror.state !== 'closing'
    if (!isOpen || epochSumOf(image.topics.get(topicId)!) !== epochSum)
      return reject(ErrorCode.FENCED_LEADER_EPOCH, `The mirror with id ${topicId} has changed in the meantime`)
    if (isNewCut(image, link, cut)) records.push(kinds.cuts.record(link, topicId, stored))
  }
  const raised = raiseFeature(state, gregorVersion, CUTS_LEVEL)
  return 'code' in raised ? err(raised) : ok([...raised, ...records])
}

export const withoutCut = (image: MetadataImage, link: string, topicId: TopicId): MetadataRecord[] =>
  image.cuts.get(link, topicId) === undefined ? [] : [kinds.cuts.record(link, topicId, undefined)]
