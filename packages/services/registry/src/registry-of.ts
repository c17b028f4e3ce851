import type { HttpNode, Part } from '@gregor/http'
import { isReadOnly, type MetadataImage } from '@gregor/metadata'
import type { ChangeName } from './changes.ts'
import { SchemaProcess } from './io/schema-process.ts'
import { Registry } from './registry.ts'
import { openSchemasTopic, schemasTopic } from './store/schemas-topic.ts'

/** The fraction of `gregor.memory.max.bytes` that the registry may use. */
const MEMORY_SHARE = 1 / 4

const registryPart: Part<Registry> = {
  open(node) {
    const { nodeId, clock, scheduler, stopping, logger } = node
    const bytesMax = node.config.values['gregor.memory.max.bytes'] * MEMORY_SHARE
    const whyForbidden = (change: ChangeName) => whyLinkForbids(node.metadata.image, change)
    return new Registry(
      { nodeId, clock, scheduler, stopping, logger, bytesMax, whyForbidden, ...openSchemasTopic(node) },
      new SchemaProcess(node)
    )
  },
  close: ({ formats }) => formats.close()
}

export const registryOf = (node: HttpNode): Registry => node.part(registryPart)

/**
 * Blocks changes while a cluster link copies schemas, because this registry and the source registry could assign the
 * same id.
 */
function whyLinkForbids(image: MetadataImage, change: ChangeName): string | undefined {
  const topic = image.topicByName(schemasTopic)
  const mirror = topic && image.mirrors.get(topic.id)
  const importer = image.links.values().find(({ schemas, state }) => typeof schemas === 'object' && state !== 'ended')
  // Deletions are still allowed during an import, because they are needed to resolve conflicts with the source's
  // schemas.
  const link = isReadOnly(mirror) ? mirror.link : change === 'RegisterSchema' ? importer?.name : undefined
  if (link === undefined) return undefined
  return `This registry is read-only, because link ${link} copies its schemas. Send the change to the source's registry, or promote the link.`
}
