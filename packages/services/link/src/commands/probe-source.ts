import { within } from '@gregor/base'
import { unlessFailed } from '@gregor/client'
import type { Link, LinkProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { openSource, type Source } from '../source.ts'
import { lookUpOffsets } from '../state/offsets/source-ends.ts'
import { type CommandContext, problem } from './context.ts'

const PROBE_MS = 2000

/** Returns a problem if the topics could be promoted instead, because the source serves all of their partitions. */
export async function sourceAnswers(
  context: CommandContext,
  link: Link,
  topics: readonly string[]
): Promise<LinkProblem[]> {
  if (topics.length === 0) return []
  const opening = unlessFailed(openSource(context, link))
  const probe = opening.then((source) => source && unlessFailed(servesAll(source, topics)))
  const isHealthy = await within(context.scheduler, PROBE_MS, probe).finally(() => {
    opening.then((source) => source?.close()).catch(() => {})
  })
  if (isHealthy !== true) return []
  const message = 'the source still answers, and a failover loses whatever has not been copied'
  const nextStep = `To lose nothing, stop the producers and run \`gregor link promote ${link.name}\`. To fail over anyway, add --yes.`
  return [problem('source-answers', message, nextStep)]
}

async function servesAll({ cluster }: Source, names: readonly string[]): Promise<boolean> {
  const metadata = await cluster.metadata([...names])
  const topics = metadata.topics.filter(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  if (topics.length === 0 || topics.some(({ errorCode }) => errorCode !== ErrorCode.NONE)) return false
  const ends = await lookUpOffsets(cluster, { ...metadata, topics })
  return ends.size === topics.flatMap(({ partitions }) => partitions).length
}
