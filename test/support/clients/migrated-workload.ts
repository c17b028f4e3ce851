import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { OffsetDeleteApi } from '@gregor/protocol/messages/offset-delete'
import { expect } from '@jest/globals'
import type { CoordinatorClient, Offsets, Producer } from './coordinator-client.ts'

/**
 * Each scenario describes what a group does while 0.2.0 is running, and which offsets the group must have
 * at the end. In Kafka, the offsets were 7 and 8.
 */
const groupFates = {
  untouched: { 0: 7, 1: 8 },
  subscribed: { 0: 7, 1: 8 },
  advanced: { 0: 20, 1: 8 },
  rewound: { 0: 2, 1: 8 },
  deleted: {},
  recreated: { 0: 30 },
  'offset-deleted': { 1: 8 }
}

/**
 * While the cluster is still running on Kafka, every producer commits offset 3. Each producer that is not idle then
 * sends offset 5 in a transaction and leaves that transaction open.
 */
const producerFates = {
  idle: { values: ['first', 'last'], offset: 3 },
  committing: { values: ['first', 'open'], offset: 5 },
  aborting: { values: ['first'], offset: 3 },
  restarted: { values: ['first'], offset: 3 },
  'restarted-and-used': { values: ['first', 'second'], offset: 9 },
  'restarted-after-upgrade': { values: ['first'], offset: 3 }
}

/** The share group's start offsets were 3 and 4 in Kafka. */
const shareFates = { untouched: { 0: 3, 1: 4 }, moved: { 0: 5, 1: 6 }, deleted: undefined }

const prefixes = ['orders', 'Größe', '注文', '😀']

function namesOf<Fate extends string>(fates: Record<Fate, unknown>, kind: string, count: number): [string, Fate][] {
  return (Object.keys(fates) as Fate[]).flatMap((fate) =>
    // The number must affect all bits of the name's hash. Otherwise, a whole series of names would have hashes with the
    // same sign.
    Array.from({ length: count }, (_, n): [string, Fate] => [`${n * 7919}-${prefixes[n % 4]}-${fate}-${kind}`, fate])
  )
}

/**
 * Groups, transactions and share groups in a cluster that was migrated from Kafka by Gregor 0.2.0. That
 * release had a bug that made it look in the wrong partition for about half of this state. The tests expect the same
 * results as in a cluster without the bug.
 */
export class MigratedWorkload {
  readonly #client: CoordinatorClient
  readonly #groups: [string, keyof typeof groupFates][]
  readonly #producers: [string, keyof typeof producerFates][]
  readonly #shareGroups: [string, keyof typeof shareFates][]
  readonly #instances = new Map<string, Producer>()

  /** Creates `count` names for each scenario. Scenarios that involve groups get four times as many names. */
  constructor(client: CoordinatorClient, count: number) {
    this.#client = client
    this.#groups = namesOf(groupFates, 'readers', 4 * count)
    this.#producers = namesOf(producerFates, 'payer', count)
    this.#shareGroups = namesOf(shareFates, 'workers', count)
  }

  async runInKafka(): Promise<void> {
    const client = this.#client
    await client.createTopic(2)
    for (const [group, fate] of this.#groups) {
      await client.commit(group, { 0: 7, 1: 8 })
      if (fate === 'subscribed') await this.#joinAndLeave(group)
    }
    for (const [id, fate] of this.#producers) {
      const producer = await client.startProducer(id)
      this.#instances.set(id, producer)
      await this.#write(producer, 'first', 3)
      await client.endTransaction(producer, 'commit')
      if (fate !== 'idle') await this.#write(producer, 'open', 5)
    }
    for (const [group] of this.#shareGroups) await client.setShareOffsets(group, { 0: 3, 1: 4 })
  }

  /** Returns the number of untouched groups that have no committed offsets. */
  async countLostGroups(): Promise<number> {
    let count = 0
    for (const [group, fate] of this.#groups) {
      if (fate === 'untouched' && (await this.#client.offsetsOf(group))[0] === undefined) count++
    }
    return count
  }

  async runBeforeUpgrade(): Promise<void> {
    const client = this.#client
    for (const [group, fate] of this.#groups) {
      if (fate === 'subscribed') await this.#joinAndLeave(group)
      else if (fate !== 'untouched') await client.commit(group, { 0: fate === 'rewound' ? 2 : 20 })
      if (fate === 'deleted' || fate === 'recreated') await this.#deleteGroup(group)
      if (fate === 'recreated') await client.commit(group, { 0: 30 })
      if (fate === 'offset-deleted') {
        const topics = [{ name: client.topic, partitions: [{ partitionIndex: 0 }] }]
        await client.request({ group }, OffsetDeleteApi, 0, { groupId: group, topics })
      }
    }
    for (const [id, fate] of this.#producers) {
      if (fate !== 'restarted' && fate !== 'restarted-and-used') continue
      const producer = await client.startProducer(id)
      if (fate === 'restarted') continue
      await this.#write(producer, 'second', 9)
      await client.endTransaction(producer, 'commit')
    }
    for (const [group, fate] of this.#shareGroups) {
      if (fate === 'untouched') continue
      // The new group's first state epoch can be equal to the epoch that Kafka stored. In that case, 0.2.0
      // treats the request as a retry.
      await client.setShareOffsets(group, { 0: 5, 1: 6 })
      await client.setShareOffsets(group, { 0: 5, 1: 6 })
      if (fate === 'deleted') await this.#deleteGroup(group)
    }
  }

  /** Runs each producer's remaining steps after the upgrade, according to its scenario. */
  async runAfterUpgrade(): Promise<void> {
    const client = this.#client
    for (const [id, fate] of this.#producers) {
      const producer = this.#instances.get(id)!
      if (fate === 'idle') await client.send(producer, `${id} last`)
      if (fate === 'idle' || fate === 'committing') await client.endTransaction(producer, 'commit')
      if (fate === 'aborting') await client.endTransaction(producer, 'abort')
      if (fate === 'restarted-after-upgrade') await client.startProducer(id)
    }
  }

  async checkGroups(): Promise<void> {
    const found: Record<string, Offsets> = {}
    for (const [group] of this.#groups) found[group] = await this.#client.offsetsOf(group)
    expect(found).toEqual(Object.fromEntries(this.#groups.map(([group, fate]) => [group, groupFates[fate]])))
  }

  async checkAll(): Promise<void> {
    const client = this.#client
    await this.checkGroups()
    const values = this.#producers.flatMap(([id, fate]) => producerFates[fate].values.map((value) => `${id} ${value}`))
    expect((await client.committedValues()).sort()).toEqual(values.sort())
    for (const [id, fate] of this.#producers) {
      expect([id, await client.offsetsOf(groupOf(id))]).toEqual([id, { 0: producerFates[fate].offset }])
    }
    const shareGroups = this.#shareGroups.filter(([, fate]) => fate !== 'deleted')
    for (const [group, fate] of shareGroups) {
      expect([group, await client.shareOffsetsOf(group)]).toEqual([group, shareFates[fate]])
    }
    const groups = [...this.#groups.filter(([, fate]) => fate !== 'deleted'), ...shareGroups].map(([group]) => group)
    expect(await client.listGroups()).toEqual([...groups, ...this.#producers.map(([id]) => groupOf(id))].sort())
  }

  /** Returns true if no transactional id is stored in more than one partition. */
  async hasNoDuplicates(): Promise<boolean> {
    return (await this.#client.listTransactionalIds()).length === this.#producers.length
  }

  async #write(producer: Producer, value: string, offset: number): Promise<void> {
    await this.#client.send(producer, `${producer.transactionalId} ${value}`)
    await this.#client.sendOffsets(producer, groupOf(producer.transactionalId), { 0: offset })
  }

  async #deleteGroup(group: string): Promise<void> {
    await this.#client.requestChange(
      { group },
      { api: DeleteGroupsApi, version: 2, message: { groupsNames: [group] }, alreadyDone: ErrorCode.GROUP_ID_NOT_FOUND }
    )
  }

  async #joinAndLeave(group: string): Promise<void> {
    const member = { groupId: group, memberId: 'member' }
    const subscription = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: [this.#client.topic], topicPartitions: [] }
    await this.#client.request({ group }, ConsumerGroupHeartbeatApi, 1, { ...member, ...subscription, memberEpoch: 0 })
    await this.#client.requestChange(
      { group },
      {
        api: ConsumerGroupHeartbeatApi,
        version: 1,
        message: { ...member, memberEpoch: -1 },
        alreadyDone: ErrorCode.UNKNOWN_MEMBER_ID
      }
    )
  }
}

const groupOf = (transactionalId: string): string => `input of ${transactionalId}`
