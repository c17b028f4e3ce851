import { HttpError, type HttpRequest, json, type Route } from '@gregor/http'
import type { TopicImage } from '@gregor/metadata'

const TIMEOUT_MS = 3000

/** Selects partitions: all of them, those of one topic, or a single partition. */
interface Scope {
  readonly topic?: string | undefined
  readonly partition?: number | undefined
}

/** Reads a numeric query parameter, which is valid only if the query also contains the parameter named by `needs`. */
export function numberIn({ query }: Pick<HttpRequest, 'query'>, name: string, needs: string): number | undefined {
  const text = query.get(name)
  if (text === null) return undefined
  if (/^\d{1,15}$/.test(text) && query.has(needs)) return Number(text)
  throw new HttpError(400, `${name} must be a non-negative whole number, and requires the parameter ${needs}.`)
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

/** A report whose data is available only from partition leaders. */
interface Report<Query, Part> extends Pick<Route, 'path' | 'doc' | 'permission'> {
  /** Parses the query, and throws if the caller is not authorized to run it. */
  readonly parseQuery: (request: HttpRequest) => Query
  readonly brokersFor: (node: HttpRequest['node'], query: Query) => readonly number[]
  readonly here: (request: HttpRequest, query: Query) => Part
  readonly join: (parts: readonly Part[]) => object
}

/** Returns two routes. The public route assembles the report from the parts that the internal route returns. */
export function reportRoutes<Query, Part>({
  parseQuery,
  brokersFor,
  here,
  join,
  ...row
}: Report<Query, Part>): Route[] {
  const localPath = `${row.path}/local`
  async function gather(request: HttpRequest): Promise<object> {
    const brokers = brokersFor(request.node, parseQuery(request))
    const { responses, missing } = await queryBrokers<Part>(
      request,
      brokers,
      `${localPath}?${request.query.toString()}`
    )
    return { ...join(responses), missing }
  }
  return [
    { ...row, method: 'GET', handle: async (request) => json(await gather(request)) },
    {
      ...row,
      method: 'GET',
      path: localPath,
      doc: 'Returns the report for the partitions that this broker leads.',
      access: 'brokers',
      handle: (request) => json(here(request, parseQuery(request)))
    }
  ]
}

/** Queries the brokers on behalf of the caller. For each query that fails, the reason is returned in `missing`. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type of the JSON response
async function queryBrokers<Reply>(
  { caller, signal }: HttpRequest,
  brokers: readonly number[],
  url: string
): Promise<{ readonly responses: readonly Reply[]; readonly missing: readonly string[] }> {
  const missing: string[] = []
  const query = async (broker: number): Promise<Reply[]> => {
    try {
      const { status, body } = await caller.askBroker(broker, { method: 'GET', url, timeoutMs: TIMEOUT_MS, signal })
      if (status === 200) return [JSON.parse(body.toString()) as Reply]
      missing.push(`Broker ${broker} responded with HTTP status ${status}.`)
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      missing.push(error.message)
    }
    return []
  }
  return { responses: (await Promise.all(brokers.map(query))).flat(), missing }
}
