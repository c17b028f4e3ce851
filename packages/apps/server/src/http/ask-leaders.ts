import { HttpError, type HttpRequest, json, type Route } from '@gregor/http'
import type { TopicImage } from '@gregor/metadata'

const TIMEOUT_MS = 3000

/** Which partitions are meant. Each part narrows the one before. */
interface Scope {
  readonly topic?: string | undefined
  readonly partition?: number | undefined
}

/** A number in the query, which has a meaning only beside the parameter `needs`. */
export function numberIn({ query }: Pick<HttpRequest, 'query'>, name: string, needs: string): number | undefined {
  const text = query.get(name)
  if (text === null) return undefined
  if (/^\d{1,15}$/.test(text) && query.has(needs)) return Number(text)
  throw new HttpError(400, `${name} must be a whole number from 0, and needs ${needs}.`)
}

export function topicsIn({ metadata: { image } }: HttpRequest['node'], { topic }: Scope): TopicImage[] {
  return topic === undefined ? [...image.topics.values()] : [image.topicByName(topic) ?? []].flat()
}

export const partitionsIn = ({ partitions }: TopicImage, { partition }: Scope): TopicImage['partitions'] =>
  partition === undefined ? partitions : partitions.slice(partition, partition + 1)

export function leadersIn(node: HttpRequest['node'], scope: Scope): number[] {
  const leaders = topicsIn(node, scope).flatMap((topic) => partitionsIn(topic, scope).map(({ leader }) => leader))
  return [...new Set(leaders)].filter((leader) => leader >= 0)
}

interface Gathered<Reply> {
  readonly answers: readonly Reply[]
  /** Why some brokers have given none. */
  readonly missing: readonly string[]
}

/** What only the leaders of partitions know. */
interface Report<Question, Part> extends Pick<Route, 'path' | 'doc' | 'right'> {
  /** Fails unless the caller may see what is asked for. */
  readonly questionOf: (request: HttpRequest) => Question
  readonly brokersFor: (node: HttpRequest['node'], question: Question) => readonly number[]
  readonly here: (request: HttpRequest, question: Question) => Part
  readonly join: (parts: readonly Part[]) => object
}

/** The route at which any broker gathers a report, and the one at which it asks each leader for its part. */
export function reportRoutes<Question, Part>({
  questionOf,
  brokersFor,
  here,
  join,
  ...row
}: Report<Question, Part>): Route[] {
  const localPath = `${row.path}/local`
  async function gather(request: HttpRequest): Promise<object> {
    const brokers = brokersFor(request.node, questionOf(request))
    const { answers, missing } = await askEach<Part>(request, brokers, `${localPath}?${request.query.toString()}`)
    return { ...join(answers), missing }
  }
  return [
    { ...row, method: 'GET', handle: async (request) => json(await gather(request)) },
    {
      ...row,
      method: 'GET',
      path: localPath,
      doc: 'The same for the partitions that this broker leads.',
      access: 'brokers',
      handle: (request) => json(here(request, questionOf(request)))
    }
  ]
}

/** Asks brokers in the name of the caller. */
async function askEach<Reply>(
  { caller, signal }: HttpRequest,
  brokers: readonly number[],
  url: string
): Promise<Gathered<Reply>> {
  const missing: string[] = []
  const ask = async (broker: number): Promise<Reply[]> => {
    try {
      const { status, body } = await caller.askBroker(broker, { method: 'GET', url, timeoutMs: TIMEOUT_MS, signal })
      if (status === 200) return [JSON.parse(body.toString()) as Reply]
      missing.push(`Broker ${broker} answers with HTTP status ${status}.`)
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      missing.push(error.message)
    }
    return []
  }
  return { answers: (await Promise.all(brokers.map(ask))).flat(), missing }
}
