import type { JobStatus } from '@gregor/admin/jobs'
import { join } from 'node:path'
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../../support/brokers/cluster.ts'
import { http, type HttpOptions, type HttpReply, urlOf } from '../../support/clients/http.ts'
import { repository } from '../../support/sources.ts'
import { until } from './patience.ts'

/** The brokers run the unbundled code, so that the test can add a job kind to it. */
export function startClusterWithCounters(options: TestClusterOptions): Promise<TestCluster> {
  const preload = join(repository, 'test/sql/support/add-counter-kind.mjs')
  const environment = { GREGOR_BUNDLE: 'off', NODE_OPTIONS: `--import ${JSON.stringify(preload)}` }
  return startTestCluster({ ...options, prepare: async () => environment })
}

/** Calls one broker as one user. */
export class JobClient {
  readonly #url: string
  readonly #login: HttpOptions

  constructor(cluster: TestCluster, { broker = 1, user }: { readonly broker?: number; readonly user?: string } = {}) {
    this.#url = urlOf(cluster, broker)
    this.#login = user === undefined ? {} : { user: `${user}:secret` }
  }

  /** `line` is an HTTP method and a path, separated by a space. */
  send(line: string, json?: unknown): Promise<HttpReply> {
    const [method, path] = line.split(' ') as [string, string]
    const body = json ?? (method === 'POST' ? {} : undefined)
    return http(this.#url + path, { ...this.#login, method, json: body, headers: { accept: 'application/x-ndjson' } })
  }

  async ok<Body>(line: string, json?: unknown): Promise<Body> {
    const reply = await this.send(line, json)
    if (reply.status >= 300) throw new Error(`${line}: ${reply.status} ${reply.text}`)
    return reply.json as Body
  }

  status(job: string): Promise<JobStatus> {
    return this.ok(`GET /admin/v1/jobs/${job}`)
  }

  async until(job: string, isReached: (status: JobStatus) => boolean): Promise<JobStatus> {
    let last: JobStatus | undefined
    const reached = async () => (isReached((last = await this.status(job))) ? last : undefined)
    return until(`job ${job} reaches its state`, reached).catch((cause: unknown) => {
      throw new Error(`${(cause as Error).message}: ${JSON.stringify(last)}`, { cause })
    })
  }

  /** Waits until the job has committed a transaction from a different process than the one in `before`. */
  untilCommitted(job: string, before?: JobStatus): Promise<JobStatus> {
    return this.until(job, ({ details: { pid } }) => pid !== undefined && pid !== before?.details['pid'])
  }

  /** Returns the committed numbers. */
  async read(topic: string): Promise<number[]> {
    const { status, text } = await this.send(
      `GET /v1/topics/${topic}?from=earliest&follow=false&isolation=read_committed`
    )
    if (status !== 200) throw new Error(`${topic}: ${status} ${text}`)
    const lines = text.split('\n').filter((line) => line.includes('"value"'))
    return lines.map((line) => Number((JSON.parse(line) as { value: string }).value))
  }
}

export const pidOf = ({ details }: JobStatus): number => details['pid'] as number
