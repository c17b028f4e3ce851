import { isReadOnly, type MetadataImage } from '@gregor/metadata'
import type { ChangeName } from '../changes.ts'
import { schemasTopic } from './schemas-topic.ts'

/**
 * Blocks changes while a cluster link copies schemas, because this registry and the source registry could assign the
 * same id.
 */
export function whyLinkForbids(image: MetadataImage, change: ChangeName): string | undefined {
  const topic = image.topicByName(schemasTopic)
  const mirror = topic && image.mirrors.get(topic.id)
  const importer = image.links.values().find(({ schemas, state }) => typeof schemas === 'object' && state !== 'ended')
  // Deletions are still allowed during an import, because they are needed to resolve conflicts with the source's
  // schemas.
  const link = isReadOnly(mirror) ? mirror.link : change === 'RegisterSchema' ? importer?.name : undefined
  if (link === undefined) return undefined
  return `This registry is read-only, because link ${link} copies its schemas. Send the change to the source's registry, or promote the link.`
}
