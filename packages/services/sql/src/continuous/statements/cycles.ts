import { rejectedTopicOf } from '../query-config.ts'

/**
 * Returns the topics through which the query `name` would read what it writes, starting with one of its `inputs`.
 * `inputsOf` returns the inputs of another query.
 */
export function cycleOf(
  name: string,
  inputs: readonly string[],
  inputsOf: (query: string) => readonly string[] | undefined
): string[] | undefined {
  const seen = new Set<string>()
  const search = (topics: readonly string[]): string[] | undefined => {
    for (const topic of topics) {
      if (topic === name || topic === rejectedTopicOf(name)) return [topic]
      if (seen.has(topic)) continue
      seen.add(topic)
      const rest = search(inputsOf(topic.replace(/\.rejected$/, '')) ?? [])
      if (rest !== undefined) return [topic, ...rest]
    }
    return undefined
  }
  return search(inputs)
}
