import { KafkaError } from './errors.ts'
import type { Cluster } from './cluster.ts'

/** Queries all live brokers concurrently. `missing` has an error message for each broker that did not respond. */
export async function atBrokers<Item>(
  cluster: Cluster,
  query: (broker: number) => Promise<readonly Item[]>
): Promise<{ found: Item[]; missing: string[] }> {
  const missing: string[] = []
  const responses = await Promise.all(
    Array.from((await cluster.brokers()).keys(), (id) =>
      query(id).catch((error: unknown) => {
        if (!(error instanceof KafkaError)) throw error
        missing.push(error.message)
        return []
      })
    )
  )
  return { found: responses.flat(), missing }
}
