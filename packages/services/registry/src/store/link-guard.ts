import { isReadOnly, linksOf, type MetadataImage, mirrorOf } from '@gregor/metadata'
import type { ChangeName } from '../changes.ts'
import { schemasTopic } from './schemas-log.ts'

/** While a link copies schemas, an id that this registry assigned could also be assigned at the source. */
export function whyLinkForbids(image: MetadataImage, change: ChangeName): string | undefined {
  const topic = image.topicByName(schemasTopic)
  const mirror = topic && mirrorOf(image, topic.id)
  const importer = linksOf(image).find(({ schemas, state }) => typeof schemas === 'object' && state !== 'ended')
  // Deletions stay possible during an import, because they resolve conflicts with the source's schemas.
  const link = isReadOnly(mirror) ? mirror.link : change === 'RegisterSchema' ? importer?.name : undefined
  if (link === undefined) return undefined
  return `This registry is read-only, because link ${link} copies its schemas. Send the change to the source's registry, or promote the link.`
}
