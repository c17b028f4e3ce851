import { BrokerEpoch, BrokerId, PartitionIndex } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { MetadataStore, type PartitionImage, supportedFeatures } from '@gregor/metadata'
import { ControllerCore } from '../../src/core/controller-core.ts'
import { createTopics } from '../../src/core/admin/create-topics.ts'
import { alterPartition } from '../../src/core/alter-partition.ts'
import type { Operation, Outcome } from '../../src/core/outcome.ts'
import { heartbeat } from '../../src/core/heartbeat.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { registerBroker, type RegisterRequest } from '../../src/core/register-broker.ts'

/** A controller that commits every decision immediately. */
export class CoreHarness {
  nowMs = 0
  index = 1
  readonly random = seededRandom()
  readonly core: ControllerCore
  readonly memberFeatures = new Map<BrokerId, string>()

  constructor(entries: Readonly<Record<string, string>> = {}) {
    const { config, problems } = parseBrokerConfig(new Map(Object.entries({ 'node.id': '1', ...entries })))
    if (problems.length > 0) throw new Error(JSON.stringify(problems))
    this.core = new ControllerCore(new MetadataStore(), config, 0, this.memberFeatures)
    this.ask(this.core.activate('cluster'))
  }

  get image(): MetadataStore {
    return this.core.state.image
  }

  ask<Response>(operation: Operation<Response>): Response {
    for (let next = operation; ;) {
      const { response, rest } = this.askSlice(next)
      if (rest === undefined) return response
      next = rest
    }
  }

  /** Runs one time slice of a request. The request may need more slices to finish. */
  askSlice<Response>(operation: Operation<Response>): Outcome<Response> {
    const context = { nowMs: this.nowMs, wallMs: this.nowMs, index: this.index + 1, random: this.random }
    const outcome = this.core.decide(operation, context)
    if (outcome.records.length > 0) this.core.proposed(++this.index, outcome.records, this.nowMs)
    return outcome
  }

  register(id: number, more: Partial<RegisterRequest> = {}): ReturnType<typeof registerBroker>['response'] {
    const request: RegisterRequest = {
      brokerId: BrokerId(id),
      incarnationId: `incarnation-${id}-${this.index}`,
      endpoints: [{ name: 'PLAINTEXT', host: 'localhost', port: 9091 + id, securityProtocol: 'PLAINTEXT' }],
      rpcHost: 'localhost',
      rpcPort: 19_091 + id,
      rack: undefined,
      previousBrokerEpoch: BrokerEpoch(-1),
      storageId: `disk-${id}`,
      features: supportedFeatures,
      ...more
    }
    return this.ask((state, context) => registerBroker(state, request, context))
  }

  beat(
    id: number,
    more: { wantShutdown?: boolean; lacksRoom?: boolean; cordoned?: boolean; appliedIndex?: number } = {}
  ): { fenced: boolean; mayShutDown: boolean } {
    const { wantShutdown = false, lacksRoom = false, cordoned = false, appliedIndex = this.index } = more
    const request = {
      brokerId: BrokerId(id),
      brokerEpoch: this.epoch(id),
      appliedIndex,
      wantShutdown,
      lacksRoom,
      cordoned
    }
    const answer = this.ask((state, context) => heartbeat(state, request, context))
    if (!answer.ok) throw new Error(answer.refusal.message)
    return answer
  }

  /** Registers and unfences brokers. */
  up(...ids: number[]): void {
    for (const id of ids) {
      this.register(id)
      this.beat(id)
    }
  }

  fence(id: number): void {
    this.ask(this.core.fenceBroker({ id: BrokerId(id), epoch: this.epoch(id) }))
  }

  epoch(id: number): BrokerEpoch {
    return this.image.brokers.get(BrokerId(id))?.epoch ?? BrokerEpoch(-1)
  }

  createTopic(name: string, replicas: number[][], configs: Readonly<Record<string, string>> = {}): void {
    const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs: pairs(configs) }
    const request = { topics: [topic], timeoutMs: 1000, validateOnly: false }
    const { topics } = this.ask(createTopics(request))
    if (topics[0]!.errorCode !== 0) throw new Error(topics[0]!.errorMessage ?? '')
  }

  partition(topic: string, index = 0): PartitionImage {
    const found = this.image.topicByName(topic)?.partitions[index]
    if (found === undefined) throw new Error(`no partition ${topic}-${index}`)
    return found
  }

  /** Acts as the leader and proposes the given ISR, using each member's current incarnation. */
  wishIsr(topic: string, isr: number[], index = 0): number {
    const { topicId, partition, leader, leaderEpoch, partitionEpoch } = this.partition(topic, index)
    const members = isr.map((id) => ({ brokerId: BrokerId(id), brokerEpoch: this.epoch(id) }))
    const change = { topicId, partition: PartitionIndex(partition), leaderEpoch, partitionEpoch, isr: members }
    const request = { brokerId: leader, brokerEpoch: this.epoch(leader), changes: [change] }
    const answer = this.ask(alterPartition(request))
    return answer.ok ? answer.outcomes[0]!.errorCode : answer.refusal.code
  }

  /** Formats the partition's state, such as "leader 1 epoch 0 isr 1,2,3". */
  state(topic: string, index = 0): string {
    const { leader, leaderEpoch, isr, elr, lastKnownElr } = this.partition(topic, index)
    const more = [
      elr.length > 0 ? ` elr ${elr.join()}` : '',
      lastKnownElr.length > 0 ? ` last ${lastKnownElr.join()}` : ''
    ]
    return `leader ${leader} epoch ${leaderEpoch} isr ${isr.join()}${more.join('')}`
  }

  /** Advances the time, with a controller tick every 250 ms. */
  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 250) {
      this.nowMs += Math.min(250, left)
      for (let before = -1; before !== this.index;) {
        before = this.index
        this.ask(this.core.tick())
      }
    }
  }
}

function pairs(configs: Readonly<Record<string, string>>): { name: string; value: string }[] {
  return Object.entries(configs).map(([name, value]) => ({ name, value }))
}
