import { type LeaderTier, tierPath, type TierQuery, type TierReports } from '@gregor/admin/tier'
import { type HttpRequest, permissions, type Route } from '@gregor/http'
import { leadersIn, numberIn, reportRoutes } from './ask-leaders.ts'
import type { Wiring } from './wiring.ts'

type OfBroker = Omit<TierReports, 'missing'>

export const routes = (wiring: Wiring): readonly Route[] =>
  reportRoutes({
    path: tierPath,
    doc: 'Returns the remote size, the upload backlog and the failures of tiered partitions, as `gregor why` shows them. Filter with `topic` and `partition`.',
    permission: 'Describe on the cluster and on each topic',
    parseQuery,
    brokersFor,
    here: (request, question) => reportsHere(request, question, wiring),
    join
  })

/** Returns a report for each tiered partition that this broker leads. */
export function leaderTiers({ http, running }: Wiring): LeaderTier[] {
  const { nodeId, clock } = http()
  const here = { leader: nodeId, atMs: clock.wallMs() }
  return (running().tier?.reports() ?? []).map((report) => ({ ...report, ...here }))
}

/** Requires the Describe permission on the cluster, because the messages contain the bucket's name and address. */
function parseQuery(request: HttpRequest): TierQuery {
  const { query, caller } = request
  const topic = query.get('topic') ?? undefined
  caller.require(permissions.cluster.describe)
  if (topic !== undefined) caller.require(permissions.topic.describe, topic)
  return { topic, partition: numberIn(request, 'partition', 'topic') }
}

function brokersFor(node: HttpRequest['node'], question: TierQuery): number[] {
  if (question.topic !== undefined) return leadersIn(node, question)
  return [...node.metadata.image.brokers.values()].flatMap(({ id, fenced }) => (fenced ? [] : id))
}

function join(parts: readonly OfBroker[]): OfBroker {
  const inOrder = (a: LeaderTier, b: LeaderTier): number =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1
  return {
    partitions: parts.flatMap(({ partitions }) => partitions).sort(inOrder),
    withoutBucket: parts.flatMap(({ withoutBucket }) => withoutBucket)
  }
}

function reportsHere({ node, caller }: HttpRequest, question: TierQuery, wiring: Wiring): OfBroker {
  const isWanted = ({ topic, partition }: LeaderTier): boolean =>
    topic === (question.topic ?? topic) &&
    partition === (question.partition ?? partition) &&
    caller.may(permissions.topic.describe, topic)
  const message = wiring.running().tier?.bucketProblem
  return {
    partitions: leaderTiers(wiring).filter(isWanted),
    withoutBucket: message === undefined ? [] : [{ broker: node.nodeId, message }]
  }
}
