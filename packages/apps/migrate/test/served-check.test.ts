// These tests cover which differences the check accepts. test/cluster and test/interop use real coordinators.
import { expect, test } from '@jest/globals'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { SendRequest } from '../src/check/query-cluster.ts'
import { verdictOf } from '../src/check/check-result.ts'
import { type LogInventory, sumCounts } from '../src/check/inventory.ts'
import { ServedCheck } from '../src/check/served-check.ts'
import { offset, OFFSETS, type Stored } from './support/kafka-coordinators.ts'

interface Scenario {
  /** The current leader. The check runs on node 1, which was the leader under Kafka. */
  readonly leader?: number
  readonly epochEnd?: number
  readonly committedOffset?: number
  /** The leader's records. An undefined element represents a record that was compacted away. */
  readonly records?: readonly (Stored | undefined)[]
  /** What OffsetFetch returns in each round. The last value repeats. */
  readonly served: readonly (number | 'nothing' | 'loading')[]
}

/** In Kafka's files, the log has a single record, which commits offset 5 for the group `g`. */
async function verdictAfter(scenario: Scenario): Promise<string> {
  const { leader = 1, epochEnd = 1, committedOffset = 1, records = [offset('g', 5)], served } = scenario
  const log: LogInventory = {
    topic: OFFSETS,
    topicId: 'id',
    partition: 0,
    leaderEpoch: 5,
    committedOffset,
    endOffset: 1,
    wasLeader: true,
    entries: [{ kind: 'offset', owner: 'g', item: 't-0', value: '5', recordOffset: 0 }]
  }
  const batches = Buffer.concat(records.flatMap((record, index) => record?.batch(index) ?? []))
  const ofLog = (fields: object) => [{ topic: OFFSETS, partitions: [{ partition: 0, errorCode: 0, ...fields }] }]
  let round = 0
  const respond = (api: string): object => {
    if (api === 'OffsetForLeaderEpoch') return { topics: ofLog({ endOffset: epochEnd }) }
    if (api === 'ListOffsets') return { topics: ofLog({ offset: 0 }) }
    if (api === 'Fetch') return { responses: ofLog({ highWatermark: records.length, records: batches }) }
    const value = served[round] ?? served.at(-1)
    const partitions = value === 'nothing' ? [] : [{ partitionIndex: 0, errorCode: 0, committedOffset: value }]
    const errorCode = value === 'loading' ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NONE
    return { groups: [{ groupId: 'g', errorCode, topics: [{ name: 't', partitions }] }] }
  }
  const check = new ServedCheck(
    { topics: [], acls: [], logs: [log] },
    {
      nodeId: 1,
      image: { topics: new Map([['id', { partitions: [{ leader }] }]]) } as unknown as MetadataImage,
      broker: () => (async ({ name }) => respond(name)) as SendRequest,
      coordinatorOf: () => leader
    },
    { pending: [`${OFFSETS}-0`], served: sumCounts(), changed: 0, mismatches: [] }
  )
  for (; round < 10; round++) await check.checkLogs()
  return `${verdictOf(check.result)}, ${check.result.served.offsets} served, ${check.result.changed} changed`
}

const [served, changed] = ['passed, 1 served, 0 changed', 'passed, 0 served, 1 changed']
const [failed, pending] = ['failed, 0 served, 0 changed', 'pending, 0 served, 0 changed']

test.each<[string, Scenario, string]>([
  [
    "verifies an offset once the group's coordinator has finished loading",
    { served: ['loading', 'loading', 5] },
    served
  ],
  ['waits for a coordinator that is loading', { served: ['loading'] }, pending],
  ['waits for a partition that has no leader', { leader: -1, served: [5] }, pending],
  ['fails if an offset is missing', { served: ['nothing'] }, failed],
  ['fails if another broker serves the wrong offset', { leader: 2, served: [4] }, failed],
  ['accepts a transient difference', { served: [6, 6, 5] }, served],
  ['accepts a later commit', { records: [offset('g', 5), offset('g', 6)], served: [6] }, changed],
  [
    'fails if the only later commit belongs to another group',
    { records: [offset('g', 5), offset('h', 6)], served: [6] },
    failed
  ],
  [
    'accepts a missing key if another replica has compacted it away',
    { leader: 2, records: [undefined], served: ['nothing'] },
    changed
  ],
  ["fails if this node's own log has lost the record", { records: [undefined], served: ['nothing'] }, failed],
  [
    'passes if a new leader is missing an uncommitted record',
    { leader: 2, committedOffset: 0, epochEnd: 0, served: ['nothing'] },
    changed
  ],
  ['fails if a new leader is missing a committed record', { leader: 2, epochEnd: 0, served: [5] }, failed],
  [
    "fails if this node's own log is missing an uncommitted record",
    { committedOffset: 0, epochEnd: 0, served: [5] },
    failed
  ]
])('the check %s', async (_, scenario, verdict) => {
  expect(await verdictAfter(scenario)).toBe(verdict)
})
