import { type Cluster, unlessFailed } from '@gregor/client'
import { brokerValues } from '../brokers/broker-values.ts'
import { configsOf, resourceText } from '../configs/resources.ts'

/**
 * Returns the deleted topics that can still be recovered, each with the time that remains. Returns undefined if there
 * are none or if access is denied.
 */
export async function undeletable(
  cluster: Cluster,
  names: readonly string[]
): Promise<{ readonly topics: readonly string[]; readonly forMs: number } | undefined> {
  const resources = names.map((name) => ({ kind: 'topic', name }) as const)
  const configs = await unlessFailed(configsOf(cluster, resources, ['remote.storage.enable']))
  const tiered = resources.filter((resource) => configs?.get(resourceText(resource))?.[0]?.value === 'true')
  if (tiered.length === 0) return undefined
  const [id = -1] = (await cluster.brokers()).keys()
  const forMs = Number((await brokerValues(cluster, id, ['gregor.tier.undelete.ms'])).get('gregor.tier.undelete.ms'))
  return forMs > 0 ? { topics: tiered.map(({ name }) => name), forMs } : undefined
}
