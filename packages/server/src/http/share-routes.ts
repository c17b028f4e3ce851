import {
  type GroupReports,
  type LeaderReport,
  type ReportQuestion,
  reportsPath,
  reportsUrl
} from '@gregor/cli/commands/why/share-reports'
import { HttpError, type HttpRequest, json, rights, type Route } from '@gregor/http'
import type { ShareReports } from '@gregor/share'
import { askEach, leadersIn, numberIn, partitionsIn, topicsIn } from './ask-leaders.ts'
import type { Wiring } from './wiring.ts'

const localPath = `${reportsPath}/local`
const right = 'Describe on the group and the topic'

export const routes = (wiring: Wiring): readonly Route[] => [
  {
    method: 'GET',
    path: reportsPath,
    doc: 'Which records of the share group `?group=NAME` are held or wait, as `gregor why` shows it. `topic`, `partition` and `offset` narrow it.',
    right,
    handle: async (request) => json(await gather(request, questionOf(request)))
  },
  {
    method: 'GET',
    path: localPath,
    doc: 'The same for the partitions that this broker leads.',
    right,
    access: 'brokers',
    handle: (request) => json(reportsHere(request, questionOf(request), wiring.running().shares))
  }
]

/** Fails unless the caller may see what is asked for. */
function questionOf({ query, caller }: HttpRequest): ReportQuestion {
  const group = query.get('group')
  const topic = query.get('topic') ?? undefined
  if (group === null) throw new HttpError(400, `The group is missing: ${reportsPath}?group=NAME`)
  caller.require(rights.group.describe, group)
  if (topic !== undefined) caller.require(rights.topic.describe, topic)
  return {
    group,
    topic,
    partition: numberIn({ query }, 'partition', 'topic'),
    offset: numberIn({ query }, 'offset', 'partition')
  }
}

async function gather(request: HttpRequest, question: ReportQuestion): Promise<GroupReports> {
  const url = reportsUrl(question).replace(reportsPath, localPath)
  const { answers, missing } = await askEach<LeaderReport[]>(request, leadersIn(request.node, question), url)
  return { partitions: answers.flat(), missing }
}

function reportsHere({ node, caller }: HttpRequest, question: ReportQuestion, shares: ShareReports): LeaderReport[] {
  const here = { leader: node.nodeId, atMs: node.clock.wallMs() }
  return topicsIn(node, question).flatMap((topic) => {
    const reports = partitionsIn(topic, question).flatMap(
      ({ partition }) => shares.report({ groupId: question.group, topicId: topic.id, partition }, question.offset) ?? []
    )
    if (reports.length === 0 || !caller.may(rights.topic.describe, topic.name)) return []
    return reports.map((report) => ({ ...report, topic: topic.name, ...here }))
  })
}
