import type { ConnectorInfo, ConnectorStatus, ConnectState } from '@gregor/admin/connect'
import { until } from '../../sql/support/patience.ts'
import type { TestCluster } from '../../support/brokers/cluster.ts'
import { http, type HttpOptions, type HttpReply, urlOf } from '../../support/clients/http.ts'

export interface TextRecord {
  readonly partition: number
  readonly offset: number
  readonly key: unknown
  readonly value: unknown
  readonly headers: unknown
}

/** Calls Kafka Connect's API on one broker of a cluster from `startTestCluster`. A user's password is `secret`. */
export class ConnectClient {
  readonly #url: string
  readonly #login: HttpOptions

  constructor(cluster: TestCluster, { broker = 1, user }: { readonly broker?: number; readonly user?: string } = {}) {
    this.#url = urlOf(cluster, broker)
    this.#login = user === undefined ? {} : { user: `${user}:secret` }
  }

  /** `line` is a method and a path below `/connect`, such as `PUT /connectors/orders/pause`. */
  send(line: string, json?: unknown): Promise<HttpReply> {
    const [method, path] = line.split(' ') as [string, string]
    return http(`${this.#url}/connect${path}`, { ...this.#login, method, json })
  }

  async ok<Body>(line: string, json?: unknown): Promise<Body> {
    return checked(line, await this.send(line, json)).json as Body
  }

  create(name: string, config: Readonly<Record<string, string>>): Promise<ConnectorInfo> {
    return this.ok('POST /connectors', { name, config })
  }

  status(name: string): Promise<ConnectorStatus> {
    return this.ok(`GET /connectors/${name}/status`)
  }

  async until(name: string, wanted: ConnectState | ((status: ConnectorStatus) => boolean)): Promise<ConnectorStatus> {
    let last: ConnectorStatus | undefined
    const reached = async () => {
      last = await this.status(name)
      return (typeof wanted === 'string' ? last.connector.state === wanted : wanted(last)) ? last : undefined
    }
    return until(`connector ${name} reaches its state`, reached).catch((cause: unknown) => {
      throw new Error(`${(cause as Error).message}: ${JSON.stringify(last)}`, { cause })
    })
  }

  async createTopic(topic: string, partitions = 1): Promise<void> {
    checked(topic, await http(`${this.#url}/admin/v1/topics`, { ...this.#login, json: { topic, partitions } }))
  }

  async write(topic: string, value: string, key?: string): Promise<void> {
    const query = key === undefined ? '' : `?key=${encodeURIComponent(key)}`
    const headers = { 'content-type': 'application/octet-stream' }
    checked(topic, await http(`${this.#url}/v1/topics/${topic}${query}`, { ...this.#login, headers, body: value }))
  }

  /** Returns the committed records, or none if the topic does not exist. */
  async read(topic: string, format = 'auto'): Promise<TextRecord[]> {
    const url = `${this.#url}/v1/topics/${topic}?from=earliest&follow=false&isolation=read_committed&format=${format}`
    const reply = await http(url, { ...this.#login, headers: { accept: 'application/x-ndjson' } })
    const lines = reply.status === 404 ? [] : checked(topic, reply).text.split('\n')
    return lines.filter((line) => line.includes('"value"')).map((line) => JSON.parse(line) as TextRecord)
  }

  /** Waits until the topic has at least `count` committed records, and returns them all. */
  untilRecords(topic: string, count: number): Promise<TextRecord[]> {
    const enough = async () => {
      const records = await this.read(topic)
      return records.length >= count ? records : undefined
    }
    return until(`${topic} has ${count} records`, enough)
  }
}

function checked(what: string, reply: HttpReply): HttpReply {
  if (reply.status >= 300) throw new Error(`${what}: ${reply.status} ${reply.text}`)
  return reply
}
