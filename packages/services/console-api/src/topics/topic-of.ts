import { HttpError, type HttpNode, type HttpRequest, type Permission } from '@gregor/http'
import type { PartitionImage, TopicImage } from '@gregor/metadata'

/** Checks the permission first, so that unauthorized callers cannot learn whether the topic exists. */
export function topicOf(request: HttpRequest, permission: Permission, name = request.param('topic')): TopicImage {
  request.caller.require(permission, name)
  const topic = request.node.metadata.image.topicByName(name)
  if (topic === undefined) throw new HttpError(404, `There is no topic ${name}.`)
  return topic
}

export const allPartitions = ({ metadata }: HttpNode): PartitionImage[] =>
  [...metadata.image.topics.values()].flatMap(({ partitions }) => partitions)
