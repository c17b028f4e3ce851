import { readFile, writeFile } from 'node:fs/promises'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { partitionFor } from '@gregor/coordinator'
import { nodeFileSystem } from '@gregor/log'
import { EntryReplay } from '../src/check/entry-replay.ts'
import { kafkaPartitionOf } from '../src/check/kafka-keys.ts'
import { planText } from '../src/index.ts'
import { Host } from './support/host.ts'
import {
  consumerGroup,
  endOfTransaction,
  internalTopicRecords,
  keyOf,
  manyNames,
  offset,
  OFFSETS,
  segmentOf,
  type Stored,
  stored,
  transaction,
  writeInternalTopics
} from './support/kafka-coordinators.ts'
import * as kafka from './support/kafka-records.ts'

const host = new Host()
afterEach(() => void jest.restoreAllMocks())

async function withRecords(records: readonly Stored[], ...metadata: Buffer[]): Promise<void> {
  await host.kafka([
    ...internalTopicRecords(...new Set(records.map(({ topic }) => topic))),
    kafka.acl('alice'),
    ...metadata
  ])
  await writeInternalTopics(host.path('data'), records)
}
const dryRun = () => host.migrate({ isDryRun: true })

describe('gregor migrate', () => {
  test("prints the number of groups, offsets, transactions, ACLs and logs in Kafka's files", async () => {
    await withRecords([
      ...manyNames('group', 300).flatMap((group) => [offset(group, 1), offset(group, 2)]),
      ...manyNames('modern', 100).flatMap((group) => consumerGroup(group)),
      ...manyNames('payer', 200).map((id, index) => transaction(id, index, index < 20 ? 'Ongoing' : 'Empty'))
    ])
    const { plan, notes } = await dryRun()
    expect(planText(plan)).toContain(
      '2 topics, 100 log ends, 400 groups, 100 members, 300 offsets, 200 transactional ids, 20 open transactions, 0 share partitions, 1 ACL'
    )
    expect(notes).not.toContain('not checked')
  })

  test.each([0, 1])('checks a streams group only if streams.version is above 0 (level %i)', async (level) => {
    const group = stored('words', {
      key: keyOf(17, 'words'),
      value: Buffer.from('000000000001000000000000000000', 'hex')
    })
    await withRecords([group], kafka.feature('streams.version', level))
    expect((await dryRun()).plan.found.groups).toBe(level)
  })

  test('rejects a record that the coordinator would skip, unless a later record supersedes it', async () => {
    await withRecords([...consumerGroup('lost', 9), ...consumerGroup('replaced', 9), ...consumerGroup('replaced')])
    expect(await host.refusal()).toMatch(
      /^Gregor cannot read records of lost\. The first is at offset 0 of __consumer_/
    )
  })

  test('rejects a damaged batch in the middle of an internal topic', async () => {
    await withRecords([offset('g', 1), offset('g', 2)])
    const segment = segmentOf(host.path('data'), offset('g', 1))
    const bytes = await readFile(segment)
    const index = Buffer.alloc(8)
    index.writeInt32BE(bytes.length / 2, 4)
    await writeFile(segment.replace(/log$/, 'index'), index)
    await writeFile(segment, bytes.fill(255, 70, 71))
    expect(await host.refusal()).toContain(`${segment} has no valid batch at byte 0`)
  })

  test('lists the records that it does not migrate', async () => {
    const value = Buffer.alloc(8)
    await withRecords([
      stored('later', { key: keyOf(99, 'later'), value }),
      { ...offset('stranded', 1), owner: 'another' }
    ])
    const { notes, plan } = await dryRun()
    for (const words of ['Records of later have a type', 'The state of stranded is stored in'])
      expect(notes).toContain(words)
    expect(plan.found.offsets).toBe(0)
  })

  test("fails and removes the new directories if a new log differs from Kafka's", async () => {
    await host.kafka([kafka.topic('t'), kafka.partition('t', [1])], { logs: { t: { segments: [['a']] } } })
    const replaceFile = nodeFileSystem.replaceFile.bind(nodeFileSystem)
    jest.spyOn(nodeFileSystem, 'replaceFile').mockImplementation(async (path, content) => {
      if (path.endsWith('meta.properties')) await writeFile(host.path('data-gregor/t-0/00000000000000000000.log'), '')
      return replaceFile(path, content)
    })
    expect(await host.refusal()).toMatch(/The log of t-0 in .* differs from the original in/)
  })
})

test('the migration check maps each key to the same partition as the coordinators do, even for the minimum hash code', () => {
  const keys = ['polygenelubricants', 'ü😀', ...manyNames('group', 500)]
  expect(keys.map((key) => kafkaPartitionOf(key, 50))).toEqual(keys.map((key) => partitionFor(key, 50)))
})

describe('the inventory entry for a committed offset', () => {
  const [commit, abort] = [endOfTransaction('g', 7, 'COMMIT'), endOfTransaction('g', 7, 'ABORT')]
  test.each<[string, Stored[], unknown[]]>([
    ['is empty after a tombstone', [offset('g', 1), offset('g', null)], []],
    ['has the value of a committed transaction', [offset('g', 1), offset('g', 2, 7), commit], [['2', undefined]]],
    ['ignores an aborted transaction', [offset('g', 1), offset('g', 2, 7), abort], [['1', undefined]]],
    ['also accepts the value of an open transaction', [offset('g', 1), offset('g', 2, 7)], [['1', ['2']]]],
    ['prefers a later non-transactional commit', [offset('g', 2, 7), offset('g', 3), commit], [['3', undefined]]],
    [
      'uses the later write if two transactions commit the offset, regardless of which transaction ends last',
      [offset('g', 2, 7), offset('g', 3, 8), endOfTransaction('g', 8, 'COMMIT'), commit],
      [['3', undefined]]
    ]
  ])('%s', (_, records, expected) => {
    const replay = new EntryReplay(OFFSETS, () => true)
    for (const [index, { batch }] of records.entries()) replay.batch(batch(index), 0, 0)
    expect(replay.finish().entries.map(({ value, pending }) => [value, pending])).toEqual(expected)
  })
})
