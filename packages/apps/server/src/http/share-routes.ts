import { type GroupReports, type LeaderReport, type ReportQuestion, reportsPath } from '@gregor/admin/why'
import { HttpError, type HttpRequest, permissions, type Route } from '@gregor/http'
import type { ShareReports } from '@gregor/share'
import { leadersIn, numberIn, partitionsIn, reportRoutes, topicsIn } from './ask-leaders.ts'
import type { Wiring } from './wiring.ts'

export const routes = (wiring: Wiring): readonly Route[] =>
  reportRoutes({
    path: reportsPath,
    doc: 'Returns the acquired and waiting records of the share group given by `?group=NAME`, as `gregor why` shows them. Filter with `topic`, `partition` and `offset`.',
    permission: 'Describe on the group and the topic',
    parseQuery,
    brokersFor: leadersIn,
    here: (request, question) => reportsHere(request, question, wiring.running().shares),
    join: (parts): Omit<GroupReports, 'missing'> => ({ partitions: parts.flat() })
  })

function parseQuery({ query, caller }: HttpRequest): ReportQuestion {
  const group = query.get('group')
  const topic = query.get('topic') ?? undefined
  if (group === null) throw new HttpError(400, `No group was specified. Use ${reportsPath}?group=NAME`)
  caller.require(permissions.group.describe, group)
  if (topic !== undefined) caller.require(permissions.topic.describe, topic)
  return {
    group,
    topic,
    partition: numberIn({ query }, 'partition', 'topic'),
    offset: numberIn({ query }, 'offset', 'partition')
  }
}

function reportsHere({ node, caller }: HttpRequest, question: ReportQuestion, shares: ShareReports): LeaderReport[] {
  const here = { leader: node.nodeId, atMs: node.clock.wallMs() }
  return topicsIn(node, question).flatMap((topic) => {
    const reports = partitionsIn(topic, question).flatMap(
      ({ partition }) => shares.report({ groupId: question.group, topicId: topic.id, partition }, question.offset) ?? []
    )
    if (reports.length === 0 || !caller.may(permissions.topic.describe, topic.name)) return []
    return reports.map((report) => ({ ...report, topic: topic.name, ...here }))
  })
}
