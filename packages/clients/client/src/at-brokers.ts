import { KafkaError } from './errors.ts'
import type { Cluster } from './cluster.ts'

/** Asks all live brokers at the same time. `missing` has a sentence for each that did not answer. */
export async function atBrokers<Item>(
  cluster: Cluster,
  ask: (broker: number) => Promise<readonly Item[]>
): Promise<{ found: Item[]; missing: string[] }> {
  const missing: string[] = []
  const answers = await Promise.all(
    Array.from((await cluster.brokers()).keys(), (id) =>
      ask(id).catch((error: unknown) => {
        if (!(error instanceof KafkaError)) throw error
        missing.push(error.message)
        return []
      })
    )
  )
  return { found: answers.flat(), missing }
}
