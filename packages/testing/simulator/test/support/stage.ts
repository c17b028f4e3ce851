import { PartitionIndex, silentLogger, ZERO_TOPIC_ID } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { PartitionLog } from '@gregor/log'
import { type Api, buildRecordBatch } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { RunningNode } from '@gregor/server/node'
import { Client } from '../../src/index.ts'
import { drainMicrotasks, inCallback } from '../../src/io/microtasks.ts'
import { SimCluster, type SiteLayout } from '../../src/world/sim-cluster.ts'
import { Trace } from '../../src/world/trace.ts'

const perfect = { rate: 1, wallOffsetMs: 0 }
/** The maximum time to wait for a response, in simulated time. */
const waitLimitMs = 60_000

/** Runs complete nodes in simulated time to test the effect of a setting. Each node parses a config file. */
export class Stage {
  readonly cluster: SimCluster
  readonly #client: Client

  private constructor(
    nodeCount: number,
    settings: Readonly<Record<string, string | number>>,
    { seed, sites }: { readonly seed: number; readonly sites: SiteLayout | undefined }
  ) {
    this.cluster = new SimCluster({
      seed,
      nodeCount,
      ...(sites && { sites, voterCount: new Set(sites.ofNodes).size }),
      network: {
        delayMs: { least: 1, most: 1 },
        raftLoss: 0,
        raftDuplication: 0,
        raftReordering: 0,
        windowBytes: 1 << 20
      },
      disk: { syncMs: { least: 1, most: 1 }, writeMs: { least: 0, most: 0 } },
      clockError: () => ({ ...perfect }),
      properties: Object.entries(settings).map(([key, value]) => `${key}=${value}`),
      logDirs: ['/data'],
      toleratesLoss: false,
      logger: () => silentLogger,
      trace: new Trace(),
      drain: drainMicrotasks,
      inCallback
    })
    this.#client = new Client(this.cluster.clientWorld('client'), { name: 'client', topics: [] })
  }

  /** Different values of `seed` produce different ids. `objects` are the initial contents of the bucket. */
  static async start(
    settings: Readonly<Record<string, string | number>> = {},
    nodeCount = 1,
    { seed = 1, objects = new Map<string, Buffer>(), sites = undefined as SiteLayout | undefined } = {}
  ): Promise<Stage> {
    const stage = new Stage(nodeCount, settings, { seed, sites })
    for (const [key, bytes] of objects) stage.cluster.bucket.objects.set(key, bytes)
    for (const node of stage.cluster.nodes) node.boot()
    await stage.until(() => stage.cluster.allServe)
    return stage
  }

  node(id = 1): RunningNode {
    return this.cluster.node(id).running!
  }

  async pass(ms: number): Promise<void> {
    await this.cluster.run(ms)
    this.#check()
  }

  /** Checks `done` after every event, so that time stops as soon as `done` returns true. */
  async until(done: () => boolean, withinMs = waitLimitMs): Promise<void> {
    const { time, watch } = this.cluster
    await time.run(time.nowMs + withinMs, () => watch.failure !== undefined || done())
    const reached = done()
    this.#check()
    if (!reached) throw new Error(`it did not come to that within ${withinMs} ms: ${String(done)}`)
  }

  /** Resolves with undefined if there was no response or the connection closed. */
  async ask<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    message: RequestInput,
    { node = 1, version = api.versions.max } = {}
  ): Promise<Response | undefined> {
    let answer: { readonly response: Response | undefined } | undefined
    this.#client.request(
      node,
      { api, version, message, timeoutMs: waitLimitMs / 2 },
      (response) => (answer = { response })
    )
    await this.until(() => answer !== undefined)
    return answer!.response
  }

  async createTopic(
    name: string,
    configs: Readonly<Record<string, string>> = {},
    replicationFactor = 1
  ): Promise<void> {
    const pairs = Object.entries(configs).map(([key, value]) => ({ name: key, value }))
    const topic = { name, numPartitions: 1, replicationFactor, assignments: [], configs: pairs }
    const answer = await this.ask(CreateTopicsApi, { topics: [topic], timeoutMs: 10_000 })
    const refused = answer!.topics[0]!
    if (refused.errorCode !== 0) throw new Error(refused.errorMessage ?? String(refused.errorCode))
  }

  /** Writes one record that is `ageMs` old. Returns the error code, or undefined if there was no response. */
  async produce(topic: string, { ageMs = 0, bytes = 10, key = 'key', node = 1 } = {}): Promise<number | undefined> {
    const timestamp = this.cluster.clock.wallMs() - ageMs
    const records = buildRecordBatch({
      records: [{ timestamp, key: Buffer.from(key), value: Buffer.alloc(bytes, 'v') }]
    })
    const topicData = [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
    const answer = await this.ask(ProduceApi, { acks: -1, timeoutMs: 5000, topicData }, { node, version: 12 })
    return answer?.responses[0]!.partitionResponses[0]!.errorCode
  }

  /** Returns a node's log for the topic's first partition. */
  log(topic: string, node = 1): PartitionLog {
    const { controller, logs } = this.node(node)
    return logs.get(controller.image.topicByName(topic)!.id, PartitionIndex(0))!
  }

  /** Returns the names of the files in a node's log for the topic's first partition. */
  async files(topic: string, node = 1): Promise<string[]> {
    return this.cluster.node(node).disk.list(`/data/${topic}-0`)
  }

  async segmentCount(topic: string): Promise<number> {
    return (await this.files(topic)).filter((name) => name.endsWith('.log')).length
  }

  /** Sets the configs of a topic or a broker. An empty name means all brokers. */
  async configure(name: string, configs: Readonly<Record<string, string>>, type = ConfigResourceType.broker as number) {
    const changes = Object.entries(configs).map(([key, value]) => ({ name: key, configOperation: 0, value }))
    const resources = [{ resourceType: type, resourceName: name, configs: changes }]
    const answer = await this.ask(IncrementalAlterConfigsApi, { resources, validateOnly: false })
    const { errorCode, errorMessage } = answer!.responses[0]!
    if (errorCode !== 0) throw new Error(errorMessage ?? String(errorCode))
  }

  #check(): void {
    const { failure } = this.cluster.watch
    if (failure !== undefined) throw failure
  }
}
