import {
  type LeaderTier,
  type TierQuestion,
  type TierReports,
  tierPath,
  tierUrl
} from '@gregor/cli/commands/tier/tier-reports'
import { type HttpRequest, json, rights, type Route } from '@gregor/http'
import { askEach, leadersIn, numberIn } from './ask-leaders.ts'
import type { Wiring } from './wiring.ts'

const localPath = `${tierPath}/local`
const right = 'Describe on the cluster and on each topic'

type OfBroker = Omit<TierReports, 'missing'>

export const routes = (wiring: Wiring): readonly Route[] => [
  {
    method: 'GET',
    path: tierPath,
    doc: 'What tiered partitions have in the bucket, what waits for its upload, and what fails, as `gregor why` shows it. `topic` and `partition` narrow it.',
    right,
    handle: async (request) => json(await gather(request, questionOf(request)))
  },
  {
    method: 'GET',
    path: localPath,
    doc: 'The same for the partitions that this broker leads.',
    right,
    access: 'brokers',
    handle: (request) => json(reportsHere(request, questionOf(request), wiring))
  }
]

/** Of the tiered partitions that this broker leads. */
export function leaderTiers({ http, running }: Wiring): LeaderTier[] {
  const { nodeId, clock } = http()
  const here = { leader: nodeId, atMs: clock.wallMs() }
  return (running().tier?.reports() ?? []).map((report) => ({ ...report, ...here }))
}

/** Fails unless the caller may see what is asked for. The messages name the bucket and its address, which are the cluster's. */
function questionOf(request: HttpRequest): TierQuestion {
  const { query, caller } = request
  const topic = query.get('topic') ?? undefined
  caller.require(rights.cluster.describe)
  if (topic !== undefined) caller.require(rights.topic.describe, topic)
  return { topic, partition: numberIn(request, 'partition', 'topic') }
}

async function gather(request: HttpRequest, question: TierQuestion): Promise<TierReports> {
  const { node } = request
  const live = [...node.metadata.image.brokers.values()].flatMap(({ id, fenced }) => (fenced ? [] : id))
  const brokers = question.topic === undefined ? live : leadersIn(node, question)
  const { answers, missing } = await askEach<OfBroker>(request, brokers, tierUrl(question).replace(tierPath, localPath))
  const inOrder = (a: LeaderTier, b: LeaderTier): number =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1
  return {
    partitions: answers.flatMap(({ partitions }) => partitions).sort(inOrder),
    withoutBucket: answers.flatMap(({ withoutBucket }) => withoutBucket),
    missing
  }
}

function reportsHere({ node, caller }: HttpRequest, question: TierQuestion, wiring: Wiring): OfBroker {
  const isWanted = ({ topic, partition }: LeaderTier): boolean =>
    topic === (question.topic ?? topic) &&
    partition === (question.partition ?? partition) &&
    caller.may(rights.topic.describe, topic)
  const message = wiring.running().tier?.claimProblem
  return {
    partitions: leaderTiers(wiring).filter(isWanted),
    withoutBucket: message === undefined ? [] : [{ broker: node.nodeId, message }]
  }
}
