import { isJobResource, type Link, type MetadataImage } from '@gregor/metadata'
import type { CreatableTopicInput, CreatableTopicResultInput } from '@gregor/protocol/messages/create-topics'
import { schemasTopic, topicMatcher } from '../state/select-topics.ts'

export interface TopicCreation {
  readonly topics: readonly CreatableTopicInput[]
  readonly timeoutMs: number
  readonly validateOnly?: boolean | undefined
  /** Whether the client has only used the names, so that the source's defaults apply. */
  readonly isAutomatic?: boolean | undefined
}

export type CreationResult = CreatableTopicResultInput & {
  readonly name: string
  readonly errorCode: number
  readonly errorMessage: string | null
}

/**
 * Returns the link whose source must create the topic. While a link forwards writes, its source has every record, which
 * a topic of this cluster's own would break. The registry and the jobs create their topics by themselves.
 */
export function linkOwningName(image: MetadataImage, name: string): Link | undefined {
  if (name === schemasTopic || isJobResource(name) || image.topicByName(name) !== undefined) return undefined
  return image.links.values().find((link) => link.forwardsWrites && link.state !== 'ended' && topicMatcher(link)(name))
}

export const creationFailure = ({ name }: Link, topic: string, reason: string): string =>
  `Topic ${topic} matches link ${name}, which forwards writes, so only its source may create the topic: ${reason}. The link copies a topic of the source within seconds. To keep the topic only here, exclude it with \`gregor link alter ${name}\``
