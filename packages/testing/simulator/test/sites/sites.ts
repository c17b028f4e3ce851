import type { PartitionImage } from '@gregor/metadata'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { PartitionChecker } from '../../src/checkers/partitions/partition-checker.ts'
import { Stage } from '../support/stage.ts'
import { SteadyWriter, type WriterOptions } from './steady-writer.ts'

const settings = { 'min.insync.replicas': 2, 'gregor.balance.enable': 'false' }

/**
 * A cluster for latency and network failure tests. It has complete nodes, default settings and one replicated
 * partition.
 */
export class Sites {
  readonly stage: Stage
  /** The active controller at the start. */
  readonly controller: number
  readonly others: readonly number[]

  private constructor(stage: Stage) {
    const { nodes, active } = stage.cluster
    this.stage = stage
    this.controller = nodes.find(({ running }) => running === active)!.id
    this.others = nodes.map(({ id }) => id).filter((id) => id !== this.controller)
  }

  static async start(nodeCount = 3): Promise<Sites> {
    return Sites.#watching(await Stage.start(settings, nodeCount))
  }

  /** Nodes 1 and 4 are in site 1, nodes 2 and 5 in site 2, and node 3 in site 3. Nodes 1 to 3 are the voters. */
  static async stretched(roundTripMs: number, more: Readonly<Record<string, string>>): Promise<Sites> {
    const ofNodes = [1, 2, 3, 1, 2]
    const sites = { ofNodes, witness: undefined }
    const stage = await Stage.start({ ...settings, 'min.insync.racks': 2, ...more }, ofNodes.length, { sites })
    for (const [one, site] of ofNodes.entries()) {
      for (const [other, otherSite] of ofNodes.entries()) {
        if (site !== otherSite) stage.cluster.network.setDistance(one + 1, other + 1, roundTripMs / 2)
      }
    }
    return Sites.#watching(stage)
  }

  static #watching(stage: Stage): Sites {
    const checker = new PartitionChecker(stage.cluster)
    for (const node of stage.cluster.nodes) checker.started(node)
    stage.cluster.watch.watch([checker])
    return new Sites(stage)
  }

  get nowMs(): number {
    return this.stage.cluster.nowMs
  }

  /** The partition's state on the node with the newest metadata. */
  get partition(): PartitionImage {
    const images = this.stage.cluster.nodes.flatMap(({ running }) => running?.controller.image ?? [])
    const newest = images.toSorted((one, other) => other.appliedIndex - one.appliedIndex)[0]!
    return newest.topicByName('t')!.partitions[0]!
  }

  /** Creates the partition with the first replica as its leader, and writes to it for one second. */
  async write(replicas: readonly number[], options: Partial<WriterOptions> = {}): Promise<SteadyWriter> {
    const assignments = [{ partitionIndex: 0, brokerIds: replicas }]
    const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
    await this.stage.ask(CreateTopicsApi, { topics, timeoutMs: 10_000 })
    const writer = new SteadyWriter(this.stage, { topic: 't', leader: replicas[0]!, ...options })
    await this.stage.pass(1_000)
    return writer
  }

  /** Sets the round-trip time between one node and all others. */
  moveAway(far: number, roundTripMs: number): void {
    const { nodes, network } = this.stage.cluster
    for (const { id } of nodes) if (id !== far) network.setDistance(far, id, roundTripMs / 2)
  }

  /** Drops all messages from the nodes in `from` to the nodes in `to`, without resetting connections. */
  drop(from: readonly number[], to: readonly number[]): void {
    for (const one of from) for (const other of to) this.stage.cluster.network.cut(one, other)
  }

  cut(these: readonly number[], those: readonly number[]): void {
    this.drop(these, those)
    this.drop(those, these)
  }

  /** Resets the open connections and then drops all messages, as a proxy or firewall does. */
  reset(these: readonly number[], those: readonly number[]): void {
    this.cut(these, those)
    const open = these.flatMap((id) => this.stage.cluster.network.conversationsOf(id))
    for (const connection of open) if (connection.hosts.some((id) => those.includes(id))) connection.breakNow()
  }

  async heal(): Promise<void> {
    this.stage.cluster.network.healAll()
    await this.stage.until(() => this.stage.cluster.isSettled(), 5_000)
  }
}
