import { pause, randomUuid, silentLogger } from '@gregor/base'
import { type ClientContext, Cluster, KafkaError } from '@gregor/client'
import type { MetadataImage } from '@gregor/metadata'
import { drainMicrotasks, inCallback } from '../io/microtasks.ts'
import type { RunOptions } from '../run/report.ts'
import { SeededRandom } from '../world/random.ts'
import { SimCluster } from '../world/sim-cluster.ts'
import { mainDir } from '../world/sim-disk.ts'
import type { SimProcess } from '../world/sim-process.ts'
import { Trace } from '../world/trace.ts'
import type { LinkDraw } from './draw-link-run.ts'
import { dialFrom, linkPlatform } from './link-platform.ts'

const CLIENT_TIMEOUT_MS = 2_000
const POLL_MS = 100

export const addressesOf = ({ nodes }: SimCluster) => nodes.map(({ id }) => ({ host: `node${id}`, port: 9092 }))

/** Returns the newest metadata that a running node of the cluster has. */
export const imageOf = ({ nodes }: SimCluster): MetadataImage | undefined =>
  nodes
    .flatMap(({ running }) => running?.controller.image ?? [])
    .toSorted((left, right) => right.appliedIndex - left.appliedIndex)[0]

/** Two clusters in one simulated network. The first has the nodes 1 to 3, and the second has the nodes 4 to 6. */
export class TwoClusters {
  readonly clusters: readonly [SimCluster, SimCluster]
  readonly draw: LinkDraw
  readonly random: SeededRandom
  readonly counts = new Map<string, number>()
  readonly #operator: SimProcess

  constructor(seed: number, draw: LinkDraw, { onTrace, logger = () => silentLogger }: RunOptions) {
    const trace = new Trace(onTrace)
    const create = (beside?: SimCluster): SimCluster =>
      new SimCluster({
        ...draw,
        seed: beside === undefined ? seed : ~seed,
        nodeCount: 3,
        clockError: (id) => ({ rate: 1, wallOffsetMs: draw.wallOffsetsMs[id - 1]! }),
        logDirs: [mainDir],
        toleratesLoss: false,
        logger,
        trace,
        drain: drainMicrotasks,
        inCallback,
        beside,
        extendPlatform: (process) => linkPlatform(process, first.clients)
      })
    const first = create()
    this.clusters = [first, create(first)]
    this.draw = draw
    this.random = new SeededRandom(seed ^ 0x11c6)
    this.#operator = first.clientProcess('operator')
    for (const [one, other] of this.routes) first.network.setDistance(one, other, draw.oneWayMs)
  }

  get nowMs(): number {
    return this.clusters[0].nowMs
  }

  /** The routes from each node of the first cluster to each node of the second. */
  get routes(): (readonly [number, number])[] {
    const [first, second] = this.clusters
    return first.nodes.flatMap((one) => second.nodes.map((other) => [one.id, other.id] as const))
  }

  note(text: string): void {
    this.clusters[0].note(text)
  }

  count(name: string, amount = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + amount)
  }

  /** Runs a task in the background. The run fails if the task rejects. */
  spawn(task: Promise<unknown>): void {
    task.catch((error: unknown) => this.clusters[0].watch.fail(error))
  }

  sleep(delayMs: number): Promise<void> {
    return pause(this.#operator, delayMs)
  }

  /** Polls until `isDone` returns true or the time is up. */
  async until(isDone: () => boolean, limitMs = Infinity): Promise<boolean> {
    const deadlineMs = this.nowMs + limitMs
    while (!isDone() && this.nowMs < deadlineMs) await this.sleep(POLL_MS)
    return isDone()
  }

  /** Returns a client of one of the clusters. The caller closes its `cluster`. */
  connect(target: SimCluster, process = this.#operator): ClientContext {
    const addresses = addressesOf(target)
    const start = this.random.int(addresses.length)
    return {
      cluster: new Cluster({
        bootstrap: [...addresses.slice(start), ...addresses.slice(0, start)],
        dial: dialFrom(process, target.clients, CLIENT_TIMEOUT_MS)
      }),
      clock: process,
      pause: (delayMs) => pause(process, delayMs),
      retryTimeoutMs: CLIENT_TIMEOUT_MS,
      newId: () => randomUuid(this.random),
      stopping: new AbortController().signal,
      remark: () => {}
    }
  }

  /** Retries a task, each time with a new client, until it completes without a failed request. */
  async persist<Value>(target: SimCluster, task: (client: ClientContext) => Promise<Value>): Promise<Value> {
    for (; ; await this.sleep(300)) {
      const client = this.connect(target)
      try {
        return await task(client)
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.note(`operator: ${error.message}`)
      } finally {
        client.cluster.close()
      }
    }
  }
}
