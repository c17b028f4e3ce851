import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { type ClientWorld, Violation } from '../../types.ts'
import { Client } from '../client/client.ts'
import { checkCode } from '../history/codes.ts'

const SET_OPERATION = 0
/** The final check gives up on an unresponsive broker after this many attempts. Other checks report such brokers. */
const ATTEMPTS_MAX = 20

/** Sets one config to 1, 2, 3 and so on. It sends one request at a time, each to a random broker. */
export class ConfigWriter {
  readonly #client: Client
  readonly #world: ClientWorld
  readonly #options: { readonly topic: string; readonly key: string; readonly pauseMs: number }
  #last: number | undefined
  /** Values from requests with an unknown outcome. Such a request may still take effect, even after a later request. */
  readonly #unknown = new Set<number>()
  #next = 1
  #broker: number | undefined
  #stopped = false
  #inFlight = false
  acknowledged = 0

  constructor(world: ClientWorld, options: { readonly topic: string; readonly key: string; readonly pauseMs: number }) {
    this.#world = world
    this.#options = options
    this.#client = new Client(world, { name: `configs ${options.key}`, topics: [] })
  }

  get idle(): boolean {
    return !this.#inFlight
  }

  start(): void {
    this.#write()
  }

  stop(): void {
    this.#stopped = true
  }

  #write(): void {
    if (this.#stopped) return
    const { topic, key, pauseMs } = this.#options
    const value = this.#next++
    const configs = [{ name: key, configOperation: SET_OPERATION, value: String(value) }]
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: topic, configs }]
    const message = { resources, validateOnly: false }
    this.#inFlight = true
    this.#broker ??= this.#client.anyBroker()
    this.#client.request(this.#broker, { api: IncrementalAlterConfigsApi, message }, (response) => {
      this.#inFlight = false
      const errorCode = response?.responses[0]?.errorCode
      if (errorCode !== undefined) checkCode('IncrementalAlterConfigs', errorCode, `${key} of ${topic}`)
      if (errorCode === ErrorCode.NONE) {
        this.#last = value
        this.acknowledged++
      } else {
        this.#unknown.add(value)
        this.#broker = undefined
      }
      this.#world.scheduler.after(pauseMs, () => this.#write())
    })
  }

  /**
   * Checks that every broker has either the last acknowledged value or the value from a write whose outcome is unknown.
   */
  async check(): Promise<void> {
    if (this.#last !== undefined) {
      await Promise.all(this.#world.brokerIds.map((nodeId) => this.#checkBroker(nodeId, this.#last!)))
    }
    this.#client.close()
  }

  #checkBroker(nodeId: number, last: number): Promise<void> {
    const { topic, key } = this.#options
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: topic, configurationKeys: [key] }]
    const message = { resources, includeSynonyms: false, includeDocumentation: false }
    let attemptsLeft = ATTEMPTS_MAX
    return new Promise((resolve, reject) => {
      const poll = (): void =>
        this.#client.request(nodeId, { api: DescribeConfigsApi, message }, (response) => {
          const text = response?.results[0]?.configs[0]?.value
          if (text === undefined || text === null) {
            if (attemptsLeft-- === 0) return resolve()
            return this.#client.pause(poll)
          }
          const value = Number(text)
          if (value === last || this.#unknown.has(value)) return resolve()
          reject(
            new Violation(
              'R4',
              `node ${nodeId} has ${key}=${value}, although a later change to ${last} was acknowledged`
            )
          )
        })
      poll()
    })
  }
}
