import { TopicId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { ClusterView, TopicView } from '@gregor/coordinator'
import {
  finalizedLevel,
  holdsSecrets,
  isCopiedQueue,
  isReadOnly,
  type MetadataImage,
  shareGroupsAreOff,
  shareVersion,
  streamsGroupsAreOff,
  streamsVersion,
  type TopicImage
} from '@gregor/metadata'

export function clusterView(image: MetadataImage): ClusterView {
  return {
    topics: {
      byName(name) {
        const topic = image.topicByName(name)
        return topic && viewOf(image, topic)
      },
      nameOf: (topicId) => image.topics.get(TopicId(topicId))?.name,
      *names() {
        for (const { name } of image.topics.values()) if (!holdsSecrets(image, name)) yield name
      }
    },
    overrides: (groupId) => image.configOverrides(ConfigResourceType.group, groupId),
    isCopiedQueue: (groupId, topicId) => isCopiedQueue(image, groupId, TopicId(topicId)),
    whyNoShareGroups: () => (finalizedLevel(image, shareVersion) === 0 ? shareGroupsAreOff : undefined),
    whyNoStreamsGroups: () => (finalizedLevel(image, streamsVersion) === 0 ? streamsGroupsAreOff : undefined)
  }
}

function viewOf(image: MetadataImage, { id, partitions }: TopicImage): TopicView {
  const view = { id, partitionCount: partitions.length }
  const mirror = image.mirrors.get(id)
  return isReadOnly(mirror) ? { ...view, mirror: mirror.adoptedAtMs === undefined ? 'created' : 'adopted' } : view
}
