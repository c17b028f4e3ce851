import type { HttpNode, Part } from '@gregor/http'
import type { ChangeName } from './changes.ts'
import { SchemaProcess } from './io/schema-process.ts'
import { Registry } from './registry.ts'
import { whyLinkForbids } from './store/link-guard.ts'
import { openSchemasTopic } from './store/schemas-topic.ts'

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
