import { ZERO_TOPIC_ID } from '@gregor/base'
import { DescribeQuorumApi } from '@gregor/protocol/messages/describe-quorum'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import type { LocalClusterLayout } from '@gregor/server'
import { until } from '../../support/until.ts'
import { Actor, type Stage } from '../clients/actor.ts'

/** The static information that an administrator has about the brokers. */
interface Brokers {
  readonly layout: LocalClusterLayout
  isRunning(id: number): boolean
  ready(timeoutMs: number): Promise<void>
  directoryId(id: number): Promise<string>
}

/** Inspects the cluster over the Kafka protocol, as an administrator would. */
export class Observer {
  readonly #site: Brokers
  readonly #actor: Actor
  readonly #topics: readonly string[]

  /** `topics` lists all topics that clients use. Faults target the leaders of the stage's topic. */
  constructor(site: Brokers, stage: Stage, topics: readonly string[]) {
    this.#site = site
    this.#topics = topics
    this.#actor = new Actor(stage, 'observer')
  }

  get partitions(): number {
    return this.#actor.stage.partitions
  }

  async leaderOf(partition: number): Promise<number> {
    return until(`partition ${partition} is led by a broker that runs`, async () => {
      await this.#actor.refresh()
      const id = this.#actor.leaderOf(partition)?.leaderId
      return id !== undefined && this.#site.isRunning(id) ? id : undefined
    })
  }

  /**
   * Describes what is still unhealthy. Returns undefined once all brokers are ready, all replicas are in sync, and all
   * nodes are voters.
   */
  async ailment(): Promise<string | undefined> {
    const notReady = await this.#site.ready(200).then(
      () => undefined,
      (error: Error) => error.message
    )
    return notReady ?? (await this.#replicaAilment()) ?? (await this.#quorumAilment())
  }

  close(): void {
    this.#actor.client.close()
  }

  async #replicaAilment(): Promise<string | undefined> {
    const names = [...this.#topics, '__consumer_offsets', '__transaction_state']
    const topics = names.map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
    const message = { topics, allowAutoTopicCreation: false }
    const { brokers } = this.#site.layout
    for (const { id } of brokers) {
      const response = await this.#actor.ask(id, { api: MetadataApi, version: 12, message })
      if (response === undefined) return `broker ${id} tells no metadata`
      for (const { name, partitions } of response.topics) {
        const small = partitions.find(({ isrNodes, leaderId }) => isrNodes.length < brokers.length || leaderId < 0)
        if (small !== undefined) {
          return `${name}-${small.partitionIndex} has the in-sync replicas ${small.isrNodes.join(', ')}, says broker ${id}`
        }
      }
    }
    return undefined
  }

  /** Checks that all three nodes are voters and that the quorum has their current directory ids. */
  async #quorumAilment(): Promise<string | undefined> {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const { brokers } = this.#site.layout
    const response = await this.#actor.ask(brokers[0]!.id, { api: DescribeQuorumApi, version: 2, message: { topics } })
    const voters = response?.topics[0]?.partitions[0]?.currentVoters
    if (voters === undefined) return 'the quorum cannot be described'
    const found = voters.map(({ replicaId, replicaDirectoryId }) => `${replicaId} with ${replicaDirectoryId}`)
    const wanted = await Promise.all(
      brokers.map(async (broker) => `${broker.id} with ${await this.#site.directoryId(broker.id)}`)
    )
    return wanted.every((voter) => found.includes(voter)) ? undefined : `the voters are ${found.join(', ')}`
  }
}
