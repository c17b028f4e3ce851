// Tests the relocation of groups that Kafka stored in the wrong partition. The simulator's upgrade tests add crashes.
import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { groupRecordCodec } from '../src/group/record-codec.ts'
import type { GroupRecord } from '../src/group/records.ts'
import { misplacedIn, partnerOf } from '../src/relocation/partners.ts'
import type { MisplacedStateRequest } from '../src/relocation/ports.ts'
import { partitionFor } from '../src/runtime/partition-for.ts'
import { CoordinatorStory, loaded, PARTITIONS } from './support/coordinator-story.ts'
import { MemoryLog } from './support/memory-log.ts'

const names = Array.from({ length: 2000 }, (_, n) => `${n * 7919}-readers`)
/** Kafka stores these groups in partition 0, but this cluster looks for them in partition 2. */
const misplaced = names.filter((name) => misplacedIn(name, PARTITIONS) === 0)
const group = misplaced[0]!
const [source, target] = [0, 2]

function offset(partition: number, value: number | null, { id = group, metadata = '', atMs = 1 } = {}): GroupRecord {
  const stored = { leaderEpoch: -1, metadata, commitTimestampMs: atMs, expireTimestampMs: -1, topicId: ZERO_TOPIC_ID }
  const key = { group: id, topic: 'topic', partition }
  return { type: 'offset', key, value: value === null ? null : { ...stored, offset: value } }
}

const groupTombstone: GroupRecord = { type: 'group', group, value: null }

class Migrated {
  readonly log = new MemoryLog()
  readonly story: CoordinatorStory
  leader = 1
  requestCount = 0
  /** Requests that match this predicate get no response. */
  drops: (request: MisplacedStateRequest) => boolean = () => false
  #epoch = 0

  constructor({ wasMigrated = true } = {}) {
    this.story = new CoordinatorStory(this.log, {}, undefined, {
      wasMigrated,
      partition: () => ({ leader: this.leader, replicas: [1] }),
      ask: async (_broker, request) => {
        this.requestCount++
        if (this.drops(request)) throw new Error('no response')
        return this.story.coordinator.relocation.serve(request)
      },
      raiseLeaderEpoch: () => Promise.reject(new Error('groups need no epoch'))
    })
    this.story.topics.create('topic', 2)
  }

  store(partition: number, records: readonly GroupRecord[], producerId?: number): void {
    const encoded = records.map((record) => ({ ...groupRecordCodec.encode(record), timestamp: 1 }))
    const transaction = producerId === undefined ? {} : { producerId, producerEpoch: 0, transactional: true }
    const batches = this.log.stored.get(partition) ?? []
    this.log.stored.set(partition, [...batches, buildRecordBatch({ records: encoded, ...transaction })])
  }

  /** Starts new coordinators, which load the log. */
  async load(): Promise<void> {
    this.story.lead(++this.#epoch)
    await this.pass(1000)
  }

  async pass(ms: number): Promise<void> {
    for (let step = 0; step < 40; step++) {
      await loaded()
      this.story.time.advance(ms / 40)
      this.story.settle()
    }
  }

  async endTransaction(partition: number, commits: boolean): Promise<void> {
    const marker = { producerId: 9, producerEpoch: 0, coordinatorEpoch: 0, commits, transactionVersion: 0 }
    await this.story.answer(this.story.coordinator.endTransaction(partition, marker))
    await this.pass(2000)
  }

  /** The offsets by partition, or an error code. */
  async offsets({ id = group, requireStable = true } = {}): Promise<Record<number, number> | number> {
    const request = { groupId: '', topics: null, requireStable }
    const groups = [{ groupId: id, memberId: null, memberEpoch: -1, topics: null }]
    const { errorCode, topics } = (await this.story.coordinator.fetchOffsets({ ...request, groups }, 8)).groups[0]!
    if (errorCode !== ErrorCode.NONE) return errorCode
    const partitions = topics.flatMap((topic) => topic.partitions)
    return Object.fromEntries(partitions.map((each) => [each.partitionIndex, each.committedOffset]))
  }

  async leftInSource(): Promise<number> {
    return (await this.story.coordinator.relocation.serve({ partition: source, releases: [] })).entries.length
  }
}

test('for each misplaced key, the partition that Kafka uses is the partner of the partition selected by the masked hash', () => {
  for (const count of [1, 2, 3, 7, 16, 50, 1000]) {
    const moved = names.filter((name) => misplacedIn(name, count) !== undefined)
    expect(moved.length > 0).toBe(count > 2)
    const partners = moved.map((name) => partnerOf(partitionFor(name, count, 'masked'), count))
    expect(partners).toEqual(moved.map((name) => partitionFor(name, count, 'kafka')))
  }
})

describe('offsets that Kafka stored in another partition', () => {
  test.each([
    ['are recovered', [], { 0: 7, 1: 8 }],
    ['do not replace a later commit', [offset(0, 2)], { 0: 2, 1: 8 }],
    ['do not restore a deleted offset', [offset(0, 2), offset(0, null)], { 1: 8 }],
    ['are discarded if the group was deleted', [offset(0, 2), offset(0, null), groupTombstone], {}],
    ['are recovered if the group expired before it ever committed an offset', [groupTombstone], { 0: 7, 1: 8 }]
  ])('%s', async (_, later, expected) => {
    const cluster = new Migrated()
    cluster.store(source, [offset(0, 7), offset(1, 8)])
    if (later.length > 0) cluster.store(target, later)
    await cluster.load()
    expect(await cluster.offsets()).toEqual(expected)
    expect(await cluster.leftInSource()).toBe(0)
  })

  test('are recovered in several rounds if they do not fit in one response, and the recovery is logged', async () => {
    const cluster = new Migrated()
    const metadata = 'm'.repeat(4000)
    const ids = misplaced.slice(0, 6)
    for (const id of ids) {
      cluster.store(
        source,
        Array.from({ length: 250 }, (_, index) => offset(index, index, { id, metadata }))
      )
    }
    await cluster.load()
    for (const id of ids) expect(Object.keys(await cluster.offsets({ id }))).toHaveLength(250)
    const logged = cluster.story.lines.filter(({ message }) => message.startsWith('Recovered state'))
    expect(logged.map(({ fields }) => fields)).toMatchObject([
      { topic: '__consumer_offsets', partition: target, from: source, keys: ids.slice(0, 5) },
      { keys: ids.slice(5) }
    ])
  })

  test('do not reappear after a failover if they were copied before the group was deleted', async () => {
    const cluster = new Migrated()
    cluster.store(source, [offset(0, 7)])
    cluster.drops = ({ releases }) => releases.length > 0
    await cluster.load()
    expect([await cluster.offsets(), await cluster.leftInSource()]).toEqual([{ 0: 7 }, 1])
    await cluster.story.answer(cluster.story.coordinator.deleteGroups({ groupsNames: [group] }))
    cluster.drops = () => false
    await cluster.load()
    expect([await cluster.offsets(), await cluster.leftInSource()]).toEqual([{}, 0])
  })

  test('stay in the original partition until the copy is committed', async () => {
    const cluster = new Migrated()
    cluster.store(source, [offset(0, 7)])
    cluster.story.lead(1)
    for (let step = 0; step < 40; step++) {
      await loaded()
      cluster.story.time.advance(100)
      if (cluster.log.pending.length > 0) cluster.log.refuse(ErrorCode.NOT_ENOUGH_REPLICAS)
    }
    expect([await cluster.offsets(), await cluster.leftInSource()]).toEqual([ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 1])
    await cluster.pass(2000)
    expect([await cluster.offsets(), await cluster.leftInSource()]).toEqual([{ 0: 7 }, 0])
  })

  test.each([
    [true, 9],
    [false, 7]
  ])(
    "are not copied until an open transaction in the group's own partition ends (commits: %s)",
    async (commits, expected) => {
      const cluster = new Migrated()
      cluster.store(source, [offset(0, 7)])
      cluster.store(target, [offset(0, 9)], 9)
      await cluster.load()
      expect(await cluster.offsets()).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
      await cluster.endTransaction(target, commits)
      expect([await cluster.offsets(), await cluster.leftInSource()]).toEqual([{ 0: expected }, 0])
    }
  )

  test.each([
    [true, 9],
    [false, 7]
  ])('are unstable while a transaction that began in Kafka is open (commits: %s)', async (commits, expected) => {
    const cluster = new Migrated()
    cluster.store(source, [offset(0, 7)])
    cluster.store(source, [offset(0, 9, { atMs: 2 })], 9)
    await cluster.load()
    expect(await cluster.offsets()).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    expect(await cluster.offsets({ requireStable: false })).toEqual({ 0: 7 })
    await cluster.endTransaction(source, commits)
    expect([await cluster.offsets(), await cluster.leftInSource()]).toEqual([{ 0: expected }, 0])
  })
})

test.each([
  ['in its own partition', target],
  ['in another partition', source]
])('a share group that is stored %s is listed, even though it never had a member in Kafka', async (_, partition) => {
  const cluster = new Migrated()
  const { id } = cluster.story.topics.byName('topic')!
  const states = { initializing: new Map(), initialized: new Map([[id, [0, 1]]]), deleting: new Set<string>() }
  cluster.store(partition, [
    { type: 'share-states', group, value: { ...states, topicNames: new Map([[id, 'topic']]) } }
  ])
  await cluster.load()
  const { groups } = await cluster.story.coordinator.listGroups({ statesFilter: [], typesFilter: [] })
  expect(groups).toMatchObject([{ groupId: group, groupType: 'share' }])
  expect(await cluster.leftInSource()).toBe(0)
})

describe('while the other partition is unreachable', () => {
  test('a migrated broker delays requests for 30 seconds, and recovers the offsets once the partition has a leader', async () => {
    const cluster = new Migrated()
    cluster.store(source, [offset(0, 7)])
    cluster.leader = -1
    await cluster.load()
    expect(await cluster.offsets()).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    await cluster.pass(30_000)
    expect(await cluster.offsets()).toEqual({})
    cluster.leader = 1
    cluster.story.coordinator.relocation.onMetadata()
    await cluster.pass(1000)
    expect(await cluster.offsets()).toEqual({ 0: 7 })
  })

  test('a broker that was not migrated does not delay requests', async () => {
    const cluster = new Migrated({ wasMigrated: false })
    cluster.store(target, [offset(0, 7)])
    cluster.leader = -1
    await cluster.load()
    expect(await cluster.offsets()).toEqual({ 0: 7 })
  })
})

test('if a cluster has no misplaced state, only one request is sent for each partition that has a partner', async () => {
  const cluster = new Migrated()
  cluster.store(target, [offset(0, 7)])
  await cluster.load()
  await cluster.load()
  await cluster.pass(60_000)
  expect([await cluster.offsets(), cluster.requestCount]).toEqual([{ 0: 7 }, 2])
})
