import {
  type GroupReports,
  type LeaderReport,
  type ReportQuestion,
  reportsPath,
  reportsUrl
} from '@gregor/cli/commands/why/share-reports'
import { HttpError, type HttpRequest, json, rights, type Route } from '@gregor/http'
import type { TopicImage } from '@gregor/metadata'
import type { ShareReports } from '@gregor/share'
import type { Wiring } from './wiring.ts'

const localPath = `${reportsPath}/local`
const timeoutMs = 3000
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
  const number = (name: string, needs: string): number | undefined => {
    const text = query.get(name)
    if (text === null) return undefined
    if (/^\d{1,15}$/.test(text) && query.has(needs)) return Number(text)
    throw new HttpError(400, `${name} must be a whole number from 0, and needs ${needs}.`)
  }
  const group = query.get('group')
  const topic = query.get('topic') ?? undefined
  if (group === null) throw new HttpError(400, `The group is missing: ${reportsPath}?group=NAME`)
  caller.require(rights.group.describe, group)
  if (topic !== undefined) caller.require(rights.topic.describe, topic)
  return { group, topic, partition: number('partition', 'topic'), offset: number('offset', 'partition') }
}

async function gather({ node, caller, signal }: HttpRequest, question: ReportQuestion): Promise<GroupReports> {
  const leaders = new Set(
    topicsIn(node, question).flatMap((topic) => partitionsIn(topic, question).map(({ leader }) => leader))
  )
  const url = reportsUrl(question).replace(reportsPath, localPath)
  const missing: string[] = []
  const ask = async (leader: number): Promise<LeaderReport[]> => {
    try {
      const { status, body } = await caller.askBroker(leader, { method: 'GET', url, timeoutMs, signal })
      if (status === 200) return JSON.parse(body.toString()) as LeaderReport[]
      missing.push(`Broker ${leader} answers with HTTP status ${status}.`)
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      missing.push(error.message)
    }
    return []
  }
  const answers = await Promise.all([...leaders].filter((leader) => leader >= 0).map(ask))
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

function topicsIn({ metadata: { image } }: HttpRequest['node'], { topic }: ReportQuestion): TopicImage[] {
  return topic === undefined ? [...image.topics.values()] : [image.topicByName(topic) ?? []].flat()
}

const partitionsIn = ({ partitions }: TopicImage, { partition }: ReportQuestion): TopicImage['partitions'] =>
  partition === undefined ? partitions : partitions.slice(partition, partition + 1)
