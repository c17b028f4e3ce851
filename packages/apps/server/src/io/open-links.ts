import { dialFromClientFile, getFromRegistry, InvalidInputError, KafkaError } from '@gregor/client'
import { HttpError } from '@gregor/http'
import type { Links } from '@gregor/link'
import type { NodeConfig } from '../config/node-config.ts'
import type { LinkParts } from '../node/services/node-links.ts'
import { startLinks } from '../node/services/start-links.ts'
import { linkJobs } from './link-jobs.ts'

function asKafkaError(cause: unknown): never {
  throw cause instanceof HttpError ? new KafkaError(cause.message, { cause }) : cause
}

/** This file is loaded only on brokers that use links. */
export function openLinks(parts: LinkParts, { linkClients, nodeId }: NodeConfig): Promise<Links> {
  function fileOf(client: string | undefined): string | undefined {
    if (client === undefined || linkClients.has(client)) return client && linkClients.get(client)
    throw new InvalidInputError(
      `broker ${nodeId} has no client file named ${client}; set gregor.link.clients=${client}=PATH on every broker`,
      'no-client-file'
    )
  }

  return startLinks(parts, {
    dialSource: async ({ name, client }) => dialFromClientFile(fileOf(client), `gregor-link-${name}`),
    jobs: linkJobs(parts.controller.image, parts.http),
    registries: {
      get: async ({ client }, url) => getFromRegistry(url, fileOf(client)),
      async importItems(items) {
        const [node, { registryOf }] = await Promise.all([parts.http(), import('@gregor/registry')])
        return registryOf(node).store.change(node.self, 'ImportSchemas', { scope: '', items }).catch(asKafkaError)
      },
      async missingItems(items) {
        const [node, { missingItems, registryOf }] = await Promise.all([parts.http(), import('@gregor/registry')])
        return missingItems(await registryOf(node).store.current().catch(asKafkaError), items)
      }
    }
  })
}
