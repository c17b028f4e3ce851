import { isJobResource, type Link, type MetadataImage } from '@gregor/metadata'
import { schemasTopic, topicMatcher } from '../state/select-topics.ts'

/**
 * Returns the link whose source must create the topic. While a link forwards writes, its source has every record, which
 * a topic of this cluster's own would break. The registry and the jobs create their topics by themselves.
 */
export function linkOwningName(image: MetadataImage, name: string): Link | undefined {
  if (name === schemasTopic || isJobResource(name) || image.topicByName(name) !== undefined) return undefined
  return image.links.values().find((link) => link.forwardsWrites && link.state !== 'ended' && topicMatcher(link)(name))
}

export const creationRefusal = ({ name }: Link, topic: string): string =>
  `Topic ${topic} matches link ${name}, which forwards writes to its source. Create the topic in the source cluster, and the link will copy it within seconds. To keep the topic only here, exclude it with \`gregor link alter ${name}\``
