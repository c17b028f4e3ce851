import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { type ClientWorld, Violation, type Workload } from '../../types.ts'
import { ClientProcess } from '../client/client-process.ts'
import { checkCode } from '../history/codes.ts'

/** Specifies which broker to drain, and the delay between the start of the clients and the start of the drain. */
export interface DrainSettings {
  readonly brokerId: number
  readonly afterMs: number
}

const POLL_MS = 500

/** Simulates an operator who sets `gregor.drain` for a broker and waits until that broker has no replicas left. */
export class DrainWorkload implements Workload {
  readonly name = 'drain'
  readonly #process: ClientProcess
  readonly #settings: DrainSettings
  idle = false

  constructor(world: ClientWorld, settings: DrainSettings) {
    this.#process = new ClientProcess(world, { name: 'drainer', topics: [] })
    this.#settings = settings
  }

  start(): void {
    this.#process.live(async () => {
      await this.#process.sleep(this.#settings.afterMs)
      while (!(await this.#setDrain())) await this.#process.pause()
      while ((await this.#replicasLeft())?.length !== 0) await this.#process.sleep(POLL_MS)
      this.idle = true
    })
  }

  /** A drain cannot be stopped halfway. */
  stop(): void {}

  counts(): Readonly<Record<string, number>> {
    return { brokersDrained: Number(this.idle) }
  }

  /** Checks P17: no replica has been assigned to the broker since it was drained. */
  async check(): Promise<void> {
    let left = await this.#replicasLeft()
    while (left === undefined) left = await this.#replicasLeft()
    this.#process.die()
    if (left.length === 0) return
    throw new Violation('P17', `broker ${this.#settings.brokerId} was drained, but it still has ${left.join(', ')}`)
  }

  async #setDrain(): Promise<boolean> {
    const resourceName = String(this.#settings.brokerId)
    const configs = [{ name: 'gregor.drain', configOperation: 0, value: 'true' }]
    const resources = [{ resourceType: ConfigResourceType.broker, resourceName, configs }]
    const request = { api: IncrementalAlterConfigsApi, message: { resources, validateOnly: false } }
    const response = await this.#process.ask(this.#process.client.anyBroker(), request)
    const errorCode = response?.responses[0]?.errorCode
    // The controller rejects the drain if there are too few other brokers to take the replicas.
    if (errorCode === undefined || errorCode === ErrorCode.INVALID_CONFIG) return false
    checkCode('IncrementalAlterConfigs', errorCode, `drain of broker ${resourceName}`)
    return errorCode === ErrorCode.NONE
  }

  /** Asks a random broker which partitions the drained broker still hosts. Returns undefined if no response arrives. */
  async #replicasLeft(): Promise<string[] | undefined> {
    const message = { topics: null, allowAutoTopicCreation: false }
    const request = { api: MetadataApi, version: 12, message, timeoutMs: 1000 }
    const response = await this.#process.ask(this.#process.client.anyBroker(), request)
    return response?.topics.flatMap(({ name, partitions }) =>
      partitions
        .filter(({ replicaNodes }) => replicaNodes.includes(this.#settings.brokerId))
        .map(({ partitionIndex }) => `${name}-${partitionIndex}`)
    )
  }
}
