import { ZERO_TOPIC_ID } from '@gregor/base'
import { internalTopics, isInternalTopic, type MetadataImage } from '@gregor/metadata'
import { type ApiName, ErrorCode, type ErrorName, errorInfo, ProtocolError } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import type { SimNetwork, WorldTime } from '@gregor/simulator/world'
import type { BrokerMachine, TestBroker } from './broker.ts'
import type { BrokerProcess } from './broker-process.ts'
import { deleteGroupsAt } from './delete-groups.ts'
import type { Fault, FaultScope } from './faults/fault.ts'
import type { FaultPlan } from './faults/fault-plan.ts'
import { keepAlive } from './io/keep-alive.ts'
import type { KeptLog } from './kept-log.ts'
import { checkCount, MisuseError } from './misuse.ts'
import { textsOf, type TopicSettings } from './settings.ts'

export interface TopicOptions {
  /** Defaults to 1. */
  readonly partitions?: number
  /** Defaults to 3, or to the number of brokers if that is smaller. */
  readonly replicas?: number
  readonly config?: TopicSettings
}

/** Timeout for changes to topics or groups. */
const ADMIN_MS_MAX = 10_000
const RETRY_BACKOFF_MS = 20

/** Real brokers that run in this process. */
export class TestCluster implements AsyncDisposable {
  readonly #machines: readonly BrokerMachine[]
  readonly #network: SimNetwork
  readonly #faults: FaultPlan
  readonly #log: KeptLog
  readonly #time: WorldTime
  readonly #close: () => Promise<void>
  readonly #declared: ReadonlyMap<string, TopicOptions>
  /** The topics from the `createCluster` options that `clear()` has recreated. */
  readonly #recreated = new Set<string>()
  #stopped: Promise<void> | undefined

  /** Use `createCluster` instead of calling this directly. */
  constructor(options: {
    readonly machines: readonly BrokerMachine[]
    readonly network: SimNetwork
    readonly faults: FaultPlan
    readonly log: KeptLog
    readonly time: WorldTime
    readonly close: () => Promise<void>
    readonly topics: Readonly<Record<string, TopicOptions>>
  }) {
    this.#machines = options.machines
    this.#network = options.network
    this.#faults = options.faults
    this.#log = options.log
    this.#time = options.time
    this.#close = options.close
    this.#declared = new Map(Object.entries(structuredClone(options.topics)))
  }

  /** The addresses of all brokers, in the array form that kafkajs expects. */
  get brokers(): string[] {
    return this.#machines.map(({ address }) => address)
  }

  /** The addresses of all brokers as a comma-separated string, for `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.brokers.join(',')
  }

  /** The brokers' recent log lines. Print them when a test fails. */
  get logs(): string {
    return this.#log.text
  }

  /** Returns the broker with this id. Ids start at 1. */
  broker(id: number): TestBroker {
    return this.#machine(`broker(${id})`, id)
  }

  leaderOf(topic: string, partition = 0): TestBroker {
    const call = `leaderOf('${topic}', ${partition})`
    const found = this.#serving(call).image.topicByName(topic)?.partitions[partition]
    if (found === undefined) throw new MisuseError(call, 'there is no such partition')
    if (found.leader < 0) throw new Error(`${call}: the partition currently has no leader`)
    return this.#machine(call, found.leader)
  }

  /**
   * Creates a topic and resolves when every running broker knows about it. If a topic with this name was passed to
   * `createCluster` and has been recreated by `clear()`, the new topic replaces it.
   */
  async createTopic(name: string, options: TopicOptions = {}): Promise<void> {
    const call = `createTopic('${name}')`
    checkCount(call, 'partitions', options.partitions ?? 1, 1)
    if (this.#recreated.delete(name) && this.#serving(call).image.topicByName(name) !== undefined)
      await this.#deleteTopics(call, [name])
    await this.#createTopic(call, name, options)
  }

  async #createTopic(call: string, name: string, options: TopicOptions): Promise<void> {
    const { partitions = 1, replicas = -1, config = {} } = options
    const configs = Array.from(textsOf(config), ([key, value]) => ({ name: key, value }))
    const topic = { name, numPartitions: partitions, replicationFactor: replicas, assignments: [], configs }
    await this.#change(call, async (broker) => {
      const { topics } = await broker.ask(CreateTopicsApi, { topics: [topic], timeoutMs: ADMIN_MS_MAX })
      return topics
    })
  }

  /** Deletes a topic and its records. Resolves when every running broker has applied the deletion. */
  async deleteTopic(name: string): Promise<void> {
    this.#recreated.delete(name)
    await this.#deleteTopics(`deleteTopic('${name}')`, [name])
  }

  /**
   * Deletes all topics and groups, and then recreates the `topics` that were passed to `createCluster`. Those topics
   * are empty and have their declared settings. A consumer that is still running rejoins its group.
   */
  async clear(): Promise<void> {
    const call = 'clear()'
    const names = Array.from(this.#serving(call).image.topics.values(), ({ name }) => name)
    const topics = names.filter((name) => !isInternalTopic(name))
    if (topics.length > 0) await this.#deleteTopics(call, topics)
    await Promise.all(Array.from(this.#declared, ([name, options]) => this.#recreate(call, name, options)))
    await keepAlive(this.#deleteGroups(call))
  }

  /** A client that is still running might auto-create the topic with default settings before this method creates it. */
  async #recreate(call: string, name: string, options: TopicOptions): Promise<void> {
    const endMs = this.#time.nowMs + ADMIN_MS_MAX
    for (;;) {
      try {
        await this.#createTopic(call, name, options)
        this.#recreated.add(name)
        return
      } catch (error) {
        const exists = error instanceof ProtocolError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS
        if (!exists || this.#time.nowMs > endMs) throw error
        await this.#deleteTopics(call, [name])
      }
    }
  }

  /** Makes the brokers return an error for upcoming requests to this API. The failed requests have no effect. */
  failNext(api: ApiName, fault: FaultScope & { readonly error: ErrorName }): Fault {
    return this.#faults.fail(api, fault)
  }

  /** Makes the brokers delay their responses to the next requests that use this API. */
  delayNext(api: ApiName, fault: FaultScope & { readonly delayMs: number }): Fault {
    return this.#faults.delay(api, fault)
  }

  /** Makes the brokers close the connection without responding. If `served` is set, the request takes effect first. */
  disconnectNext(api: ApiName, fault?: FaultScope & { readonly served?: boolean }): Fault {
    return this.#faults.disconnect(api, fault)
  }

  /**
   * Returns the faults that have not yet fired as many times as requested. This list should be empty at the end of a
   * test.
   */
  get pendingFaults(): readonly Fault[] {
    return this.#faults.pending
  }

  /** Cuts the connections between two sets of brokers. Clients can still reach all brokers. */
  partition(some: readonly number[], others: readonly number[]): void {
    const call = `partition([${some.join()}], [${others.join()}])`
    this.#between(call, some, others, (from, to) => this.#network.cut(from, to))
  }

  /** Adds latency in both directions between two sets of brokers. */
  delay(some: readonly number[], others: readonly number[], delayMs: number): void {
    const call = `delay([${some.join()}], [${others.join()}], ${delayMs})`
    this.#between(call, some, others, (from, to) => this.#network.clog(from, to, delayMs))
  }

  /** Removes all network partitions and delays between brokers. */
  heal(): void {
    this.#network.healAll()
  }

  /** Kills all brokers and removes their data. */
  stop(): Promise<void> {
    this.#stopped ??= keepAlive(this.#close())
    return this.#stopped
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  #machine(call: string, id: number): BrokerMachine {
    this.#checkRunning(call)
    const machine = this.#machines[id - 1]
    if (machine === undefined) throw new MisuseError(call, `valid broker ids are 1 to ${this.#machines.length}`)
    return machine
  }

  /** Returns the broker with the newest metadata. */
  #serving(call: string): BrokerProcess {
    this.#checkRunning(call)
    const [newest] = this.#machines
      .flatMap(({ serving }) => serving ?? [])
      .sort((left, right) => right.image.appliedIndex - left.image.appliedIndex)
    if (newest === undefined) throw new MisuseError(call, 'no broker is running: call restart() on one')
    return newest
  }

  #checkRunning(call: string): void {
    if (this.#stopped !== undefined) throw new MisuseError(call, 'the cluster is stopped')
  }

  /** While coordinators are moving, some groups are not listed by any broker, so this method retries the deletion. */
  async #deleteGroups(call: string): Promise<void> {
    const endMs = this.#time.nowMs + ADMIN_MS_MAX
    for (;;) {
      const coordinators = this.#coordinators(call)
      await this.#allKnow(this.#serving(call).image)
      const brokers = this.#machines.flatMap(({ serving }) => serving ?? [])
      const errors = (await Promise.all(brokers.map(deleteGroupsAt))).flat()
      const isSettled = coordinators !== undefined && coordinators === this.#coordinators(call)
      if (isSettled && errors.length === 0) return
      if (this.#time.nowMs > endMs) {
        const names = errors.map((code) => errorInfo(code).name)
        throw new Error(`${call}: groups cannot be deleted: ${names.join() || 'their coordinators are still moving'}`)
      }
      await new Promise<void>((resolve) =>
        this.#time.plan({ delayMs: RETRY_BACKOFF_MS, process: undefined, label: call, run: resolve })
      )
    }
  }

  /** Returns the group coordinators' leader epochs as a string, or undefined if any coordinator is not serving. */
  #coordinators(call: string): string | undefined {
    const partitions = this.#serving(call).image.topicByName(internalTopics.consumerOffsets)?.partitions ?? []
    const isServed = partitions.every(({ leader }) => leader < 0 || this.#machines[leader - 1]?.serving !== undefined)
    return isServed ? partitions.map(({ leaderEpoch }) => leaderEpoch).join() : undefined
  }

  async #deleteTopics(call: string, names: readonly string[]): Promise<void> {
    await this.#change(call, async (broker) => {
      const topics = names.map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
      const { responses } = await broker.ask(DeleteTopicsApi, { topics, timeoutMs: ADMIN_MS_MAX })
      return responses
    })
  }

  /** Changes topics and waits until all running brokers have applied the change. */
  async #change(
    call: string,
    change: (
      broker: BrokerProcess
    ) => Promise<readonly { errorCode: number; errorMessage?: string | null | undefined }[]>
  ): Promise<void> {
    const broker = this.#serving(call)
    const results = await keepAlive(change(broker))
    const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (failed !== undefined) {
      const { code, name, message } = errorInfo(failed.errorCode)
      throw new ProtocolError(code, `${call}: ${name}: ${failed.errorMessage ?? message}`)
    }
    await keepAlive(this.#allKnow(broker.image))
  }

  /** Resolves when every running broker has caught up to this metadata image. */
  async #allKnow({ appliedIndex }: MetadataImage): Promise<void> {
    await Promise.all(
      this.#machines.flatMap(({ serving }) => serving?.knows((image) => image.appliedIndex >= appliedIndex) ?? [])
    )
  }

  #between(
    call: string,
    some: readonly number[],
    others: readonly number[],
    change: (from: number, to: number) => void
  ): void {
    for (const id of [...some, ...others]) this.#machine(call, id)
    const both = some.find((id) => others.includes(id))
    if (both !== undefined) throw new MisuseError(call, `broker ${both} is on both sides`)
    for (const one of some) {
      for (const other of others) {
        change(one, other)
        change(other, one)
      }
    }
  }
}
