import { type Cluster, unlessFailed } from '@gregor/client'
import { configsOfOne } from '../configs/resources.ts'

/** Omits keys that have no value. Returns an empty map if the configs cannot be read. */
export async function brokerValues<Key extends string>(
  cluster: Cluster,
  id: number,
  keys: readonly Key[]
): Promise<ReadonlyMap<Key, string>> {
  // The request fails for a fenced broker, which is not listed in the metadata.
  const entries = (await unlessFailed(configsOfOne(cluster, { kind: 'broker', name: String(id) }, keys))) ?? []
  return new Map(entries.flatMap(({ name, value }) => (value === null ? [] : [[name as Key, value]])))
}
