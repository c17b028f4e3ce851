import { ZERO_TOPIC_ID } from '@gregor/base'
import type { Api } from '@gregor/protocol'
import { MetadataApi, type MetadataResponse } from '@gregor/protocol/messages/metadata'
import type { ClientWorld } from '../../types.ts'
import { checkMetadataCodes } from '../history/codes.ts'
import { BrokerLink } from './broker-link.ts'
import { ClusterView } from './cluster-view.ts'

export interface RequestOptions<Request, RequestInput, Response, ResponseInput> {
  readonly api: Api<Request, RequestInput, Response, ResponseInput>
  /** Defaults to the newest version in the schema. */
  readonly version?: number
  readonly message: RequestInput
  /** Defaults to the client's request timeout. */
  readonly timeoutMs?: number
}

const BACKOFF_MS_MIN = 20
const BACKOFF_MS_SPREAD = 181
const BACKOFF_FACTOR_MAX = 4

export class Client {
  readonly world: ClientWorld
  readonly name: string
  readonly view = new ClusterView()
  readonly #topics: readonly string[]
  readonly #requestTimeoutMs: number
  #links = new Map<number, BrokerLink>()
  #awaitingMetadata: (() => void)[] | undefined

  constructor(world: ClientWorld, options: { readonly name: string; readonly topics: readonly string[] }) {
    this.world = world
    this.name = options.name
    this.#topics = options.topics
    this.#requestTimeoutMs = 2000 + world.random.int(3000)
  }

  /** Sends a request to one broker. Calls `done` once, asynchronously, with the response or with undefined. */
  request<Request, RequestInput, Response, ResponseInput>(
    nodeId: number,
    options: RequestOptions<Request, RequestInput, Response, ResponseInput>,
    done: (response: Response | undefined) => void
  ): void {
    const { api, version = api.versions.max, message, timeoutMs = this.#requestTimeoutMs } = options
    this.#link(nodeId).request({ api, version, message, timeoutMs }, done)
  }

  anyBroker(): number {
    const { brokerIds, random } = this.world
    return brokerIds[random.int(brokerIds.length)]!
  }

  /** Requests topic metadata from any broker. `done` is called asynchronously, whether or not there was a response. */
  refresh(done: () => void): void {
    if (this.#awaitingMetadata !== undefined) {
      this.#awaitingMetadata.push(done)
      return
    }
    this.#awaitingMetadata = [done]
    const topics = this.#topics.map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
    const message = { topics, allowAutoTopicCreation: false }
    const options = { api: MetadataApi, version: 12, message, timeoutMs: 1000 }
    this.request(this.anyBroker(), options, (response) => this.#refreshed(response))
  }

  /** Waits for the retry backoff, refreshes the metadata, and then calls `done`. */
  backOff(done: () => void, failures = 0): void {
    this.pause(() => this.refresh(done), failures)
  }

  /** Waits for the retry backoff. The backoff grows with each consecutive failure. */
  pause(done: () => void, failures = 0): void {
    const factor = Math.min(BACKOFF_FACTOR_MAX, 1 + failures / 3)
    const delayMs = BACKOFF_MS_MIN + this.world.random.int(BACKOFF_MS_SPREAD)
    this.world.scheduler.after(delayMs * factor, done)
  }

  /** Closes all connections, as if the process had exited. In-flight requests resolve to undefined. */
  close(): void {
    const links = this.#links
    this.#links = new Map()
    for (const link of links.values()) link.close()
  }

  #link(nodeId: number): BrokerLink {
    let link = this.#links.get(nodeId)
    if (link === undefined) {
      link = new BrokerLink(this.world, nodeId, this.name)
      this.#links.set(nodeId, link)
    }
    return link
  }

  #refreshed(response: MetadataResponse | undefined): void {
    if (response !== undefined) {
      checkMetadataCodes(this.name, response)
      this.view.learn(response)
    }
    const waiting = this.#awaitingMetadata ?? []
    this.#awaitingMetadata = undefined
    for (const done of waiting) done()
  }
}
