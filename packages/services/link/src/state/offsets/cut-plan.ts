import { partitionText } from '@gregor/client'
import { type Progress, type Reading, stateOf, whatLags } from './readings.ts'

/** The ids of the transactional producers that have written to each topic. */
export type Producers = ReadonlyMap<string, ReadonlySet<number>>

/** A stopped mirror will never catch up, and its source topic may be gone, so no cut waits for it. */
export function topicsInCuts(waiting: readonly Reading[], { mirrors, isAwaited }: Progress): string[] {
  const mirrored = [...mirrors].flatMap(([name, { mirror }]) => (mirror.state === 'stopped' ? [] : name))
  const known = new Set(waiting.flatMap(({ topics, laterTopics }) => [...(laterTopics ?? topics).keys()]))
  return [...mirrored, ...[...known].filter((name) => !mirrors.has(name) && isAwaited(name))]
}

/** Divides the topics into sets that share no producer. */
export function tiedTopics(topics: readonly string[], producers: Producers): string[][] {
  const setOf = new Map<number, { topics: string[]; producers: number[] }>()
  for (const topic of topics) {
    const ids = [...(producers.get(topic) ?? [])]
    const others = [...new Set(ids.flatMap((id) => setOf.get(id) ?? []))]
    const joined = {
      topics: [...others.flatMap((other) => other.topics), topic],
      producers: [...others.flatMap((other) => other.producers), ...ids.filter((id) => !setOf.has(id))]
    }
    for (const id of joined.producers) setOf.set(id, joined)
  }
  const alone = topics.flatMap((topic) => (producers.has(topic) ? [] : [[topic]]))
  return [...Array.from(new Set(setOf.values()), (tied) => tied.topics), ...alone]
}

/** Describes why the topics cannot use the reading as their cut yet. */
export function whatHoldsCut(reading: Reading, topics: readonly string[], progress: Progress): string | undefined {
  for (const topic of topics) {
    const found = progress.mirrors.get(topic)
    const partition = (found && stateOf(reading.topics, found))?.ends.indexOf(Infinity) ?? -1
    if (partition >= 0) return `the source did not return the end of ${partitionText({ topic, partition })}`
    const lag = whatLags(reading.laterTopics ?? reading.topics, topic, progress)
    if (lag !== undefined) return lag
  }
  return undefined
}

export const newestCut = (waiting: readonly Reading[], topics: readonly string[], progress: Progress) =>
  waiting.findLast((reading) => reading.kind !== 'plain' && whatHoldsCut(reading, topics, progress) === undefined)
