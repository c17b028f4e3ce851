import { checked, endOffsets } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import type { TopicImage } from '@gregor/metadata'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { replay } from '@gregor/runtime/replay'
import type { LinkPorts } from '../ports.ts'
import { locally } from './task.ts'

const FETCH_BYTES = 64 * 1024
const TIMEOUT_MS = 5000
const DELETE_OPERATION = 1
const protection = 'gregor.protected'

/**
 * Deletes `_schemas` if it has never contained a schema, so that a mirror can take its place. Such a topic can exist
 * because the registry creates it as soon as a setting is changed. Returns whether the topic was deleted.
 */
export const removeUnusedSchemasTopic = (ports: LinkPorts, topic: TopicImage): Promise<boolean> =>
  locally(`replace its unused topic ${topic.name}`, remove(ports, topic))

async function remove(ports: LinkPorts, topic: TopicImage): Promise<boolean> {
  const { local, image, logger } = ports
  const { id: topicId, name } = topic
  if (topic.partitions.length > 1) return false
  const end = await endWithoutSchemas(ports, name, 0)
  if (end === undefined) return false
  if (image.configOverrides(ConfigResourceType.topic, name).has(protection)) {
    const configs = [{ name: protection, configOperation: DELETE_OPERATION, value: null }]
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: name, configs }]
    const { responses } = await local.cluster.request(IncrementalAlterConfigsApi, { resources, validateOnly: false })
    checked(responses[0]!.errorCode, name, responses[0]!.errorMessage)
    // A schema may have been registered in the meantime.
    if ((await endWithoutSchemas(ports, name, end)) === undefined) return false
  }
  const request = { topics: [{ name: null, topicId }], timeoutMs: TIMEOUT_MS }
  const { responses } = await local.cluster.request(DeleteTopicsApi, request, { min: 6 })
  checked(responses[0]!.errorCode, name, responses[0]!.errorMessage)
  logger.warn({ topic: name }, "The registry had no schemas, so it now has the source's schemas and settings")
  return true
}

/** Returns the end offset if all records starting at `from` are settings or no-ops, and undefined otherwise. */
export async function endWithoutSchemas(
  { local }: LinkPorts,
  topic: string,
  from: number
): Promise<number | undefined> {
  const place = { topic, partition: 0 }
  const end = (await endOffsets(local.cluster, [place]))[0]!.offset
  for await (const { records } of replay(local, place, { from, end, readCommitted: false, fetchBytesMax: FETCH_BYTES }))
    for (const { key, value } of records) {
      const type = /"keytype":\s*"(\w+)"/.exec(key?.toString() ?? '')?.[1]
      // If a NOOP record has a value, that value holds the highest id of any deleted schema.
      if (type !== 'CONFIG' && type !== 'MODE' && (type !== 'NOOP' || value !== null)) return undefined
    }
  return end
}
