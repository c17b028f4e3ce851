import { listText } from '@gregor/base/format'
import { type FetchPosition, KafkaError, unlessFailed } from '@gregor/client'
import type { Link, LinkProblem } from '@gregor/metadata'
import type { Source } from '../source.ts'
import { readOffsets } from '../state/offsets/read-offsets.ts'
import { readersAt } from '../state/offsets/source-readers.ts'
import { groupMatcher } from '../state/select-topics.ts'
import { type CommandContext, problem, wait } from './context.ts'

/** A failover must not depend on a coordinator that does not respond. */
const FAILOVER_WAIT_MS = 10_000

/** Like `StateCopier.handOverGroups`, but a failure becomes a warning. */
export async function tryHandOver(
  context: CommandContext,
  link: string,
  ends: readonly FetchPosition[],
  dryRun: boolean
): Promise<LinkProblem[]> {
  const late = wait(context, FAILOVER_WAIT_MS).then(() => {
    throw new KafkaError('a coordinator did not respond')
  })
  return Promise.race([context.state.handOverGroups(link, ends, { isPromotion: false, dryRun }), late]).catch(
    (error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      const message = `groups that have committed offsets in this cluster may skip records, because not all groups could be checked: ${error.message}`
      return [
        problem(
          'groups-unchecked',
          message,
          'Check the offsets of the groups that have read the mirrors, with `gregor groups describe`.'
        )
      ]
    }
  )
}

/** Names the groups whose members still read the topics at the source. */
export async function groupsAtSource(source: Source, link: Link, topics: readonly string[]): Promise<LinkProblem[]> {
  if (link.groups.length === 0) return []
  const [consumers, workers] = await Promise.all([
    readersOf(source, link, topics, ['consumer', 'streams']),
    readersOf(source, link, topics, ['share'])
  ])
  const moveConsumers =
    'Move these consumers to this cluster. Until a group joins or commits here, the link copies its further commits, unless the source accepts writes that this cluster lacks. A member that was killed is listed until its session has expired, and needs nothing.'
  const stopWorkers =
    'Stop these workers now. Each message that they finish after the promotion runs again in this cluster.'
  const named = ({ names }: typeof workers, what: string, nextStep: string): LinkProblem[] =>
    names.length === 0 ? [] : [problem('groups-at-source', `${what} at the source: ${listText(names, 100)}`, nextStep)]
  const unsure = 'not all brokers of the source have said which groups still have members there'
  return [
    ...named(consumers, 'these groups still have members', moveConsumers),
    ...named(workers, 'these share groups still have workers', stopWorkers),
    ...(consumers.isComplete && workers.isComplete ? [] : [problem('groups-at-source', unsure, moveConsumers)])
  ]
}

async function readersOf({ cluster }: Source, link: Link, topics: readonly string[], protocolTypes: readonly string[]) {
  const promoted = new Set(topics)
  const found = await unlessFailed(readersAt(cluster, groupMatcher(link), protocolTypes))
  const readers = [...(found?.readers ?? [])]
  const unknown = new Set(readers.filter(([, read]) => read === 'unknown').map(([group]) => group))
  const query = {
    isGroupWanted: (group: string) => unknown.has(group),
    isTopicWanted: (topic: string) => promoted.has(topic)
  }
  const committed =
    unknown.size === 0 ? undefined : await unlessFailed(readOffsets(cluster, { ...query, requiresStable: false }))
  const names = readers
    .filter(([group, read]) =>
      read === 'unknown' ? (committed?.groups.has(group) ?? true) : topics.some((topic) => read.has(topic))
    )
    .map(([group]) => group)
  return { names: names.sort(), isComplete: found?.missing.length === 0 }
}
