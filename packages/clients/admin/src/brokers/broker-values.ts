import { type Cluster, KafkaError } from '@gregor/client'
import { configsOf, resourceText } from '../configs/resources.ts'

/** Omits keys without a value. Returns an empty map if the configs cannot be read. */
export async function brokerValues<Key extends string>(
  cluster: Cluster,
  id: number,
  keys: readonly Key[]
): Promise<ReadonlyMap<Key, string>> {
  const resource = { kind: 'broker', name: String(id) } as const
  try {
    const entries = (await configsOf(cluster, [resource], keys)).get(resourceText(resource)) ?? []
    return new Map(entries.flatMap(({ name, value }) => (value === null ? [] : [[name as Key, value]])))
  } catch (error) {
    // A fenced broker is not listed in the metadata.
    if (error instanceof KafkaError) return new Map()
    throw error
  }
}
