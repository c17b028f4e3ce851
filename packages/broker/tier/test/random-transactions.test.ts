// Draws transactions, what the bucket has of them and which release wrote it. The checker knows each record's transaction.
import { TopicId } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { bodyOf } from '@gregor/s3'
import { expect, test } from '@jest/globals'
import { seededRandom } from '../../../../test/support/seeded-random.ts'
import type { Commits, TailNote } from '../src/core/tails.ts'
import { MemoryBucket } from '../src/memory-bucket.ts'
import type { TopicNote } from '../src/topics/notes.ts'
import type { TopicPorts } from '../src/topics/ports.ts'
import { surveyTopic } from '../src/topics/survey-topic.ts'
import { leaveOut } from '../src/transactions/leave-out.ts'
import { tailNoteKey } from '../src/transactions/tail-notes.ts'
import { TailReports } from '../src/transactions/tail-reports.ts'
import { BEGIN_MS, drawHistory, type Entry, type Transaction, upload } from './support/transaction-history.ts'

const SEEDS = Number(process.env['GREGOR_RECOVERY_SEEDS'] ?? 25)
const LOST_MS = BEGIN_MS + 20_000_000
const ports = {
  controller: { image: { clusterId: 'new', topics: new Map(), origins: new Map() } },
  config: { values: defaultBrokerConfig },
  clock: { wallMs: () => LOST_MS }
} as unknown as TopicPorts

type Writer = '0.3.0' | 'both releases' | '0.4.0' | '0.4.0 with a clock that is set back'

/** Each topic has one partition. `end` is where the bucket ends, and `shown` is what read_committed receives. */
async function restored(seed: number, writer: Writer) {
  const random = seededRandom(seed)
  const pick = <Value>(values: readonly Value[]): Value => values[random.int(values.length)]!
  const changeMs = BEGIN_MS + pick([50, 150, 100_000, 1_000_000])
  const backMs = writer.endsWith('set back') ? pick([10, 100, 100_000]) : 0
  const logs = drawHistory(pick([2, 3]), {
    pick,
    isNew: (atMs) => (writer === 'both releases' ? atMs > changeMs && pick([true, true, false]) : writer !== '0.3.0'),
    aheadMs: (atMs) => (atMs > changeMs ? -backMs : 0)
  }).filter((log) => log.length > 0)
  const bucket = new MemoryBucket()
  const topics = logs.map((log, at) => {
    const end = Math.floor(log.length * pick([0.5, 0.7, 0.8, 0.9, 1]))
    const ends = [...log.keys(), log.length].filter(
      (one) => one > 0 && (one === end || (one < end && random.int(10) === 0))
    )
    const isReported = writer === 'both releases' ? pick([true, true, false]) : writer !== '0.3.0'
    return { topicId: TopicId(`topic${at}`), partition: 0, log, end, ends, isReported }
  })
  const tails = topics
    .filter(({ isReported }) => isReported)
    .map(({ topicId, log, end }) => {
      const commits = log.flatMap(({ transaction, timestamp, marker }, offset): Commits[] =>
        offset >= end && marker && transaction.isCommit
          ? [[transaction.producerId, timestamp, offset, marker.isDecisionTime]]
          : []
      )
      return {
        topicId,
        partition: 0,
        nodeId: 1,
        leaderEpoch: 0,
        atMs: LOST_MS,
        checkedOffset: log.length,
        commits,
        open: []
      }
    })
  const partitions = Object.fromEntries(topics.map(({ topicId }) => [topicId, 1]))
  const note: TailNote = { atMs: LOST_MS, skewMs: 0, partitions, tails, untiered: [] }
  if (writer !== '0.3.0') await bucket.put(tailNoteKey('lost', 1), bodyOf(Buffer.from(JSON.stringify(note))))
  for (const topic of topics) await upload(bucket, topic, topic)
  const live = new Map(topics.map(({ topicId }) => [topicId, { name: topicId, partitions: 1 } as unknown as TopicNote]))
  const shown = new Set<Entry>()
  for (const { topicId, log, end } of topics) {
    const surveys = await surveyTopic(bucket, topicId, { partitions: 1, history: undefined })
    const reports = new TailReports(bucket, live)
    const { leftOut } = await leaveOut(ports, { reports, topicId, name: topicId, surveys, earlier: undefined })
    for (const [offset, entry] of log.slice(0, end).entries())
      if (!leftOut?.[0]!.some(([id, from]) => id === entry.transaction.producerId && offset >= from)) shown.add(entry)
  }
  const records = logs.flat().filter(({ marker, transaction }) => transaction.isCommit && !marker)
  const kept = new Set(records.filter((one) => shown.has(one)).map(({ transaction }) => transaction))
  const lost = topics.flatMap(({ log, end }) => log.slice(end)).filter(({ transaction }) => transaction.isCommit)
  const isBeforeLoss = ({ producerId, decidedMs }: Transaction): boolean =>
    lost.every(({ transaction: one }) => one.producerId !== producerId || one.decidedMs > decidedMs)
  const knownMs = Math.min(
    ...topics.map(({ log, end, isReported }) => (isReported ? Infinity : (log[end - 1]?.atMs ?? 0)))
  )
  return {
    split: records.filter((one) => kept.has(one.transaction) && !shown.has(one)),
    kept: kept.size,
    /** The most that any rule could keep. */
    possible: new Set(
      records.map(({ transaction }) => transaction).filter((one) => isBeforeLoss(one) && one.decidedMs <= knownMs)
    ).size
  }
}

test.each<[Writer, number]>([
  ['0.3.0', 0.85],
  ['both releases', 0.85],
  ['0.4.0', 1],
  ['0.4.0 with a clock that is set back', 0.8]
])(
  'a bucket written by %s shows no part of a transaction, and keeps at least %d of the whole ones',
  async (writer, share) => {
    const total = { kept: 0, possible: 0 }
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { split, kept, possible } = await restored(seed, writer)
      expect({ seed, split }).toEqual({ seed, split: [] })
      total.kept += kept
      total.possible += possible
    }
    expect(total.kept / total.possible).toBeGreaterThanOrEqual(share)
  }
)
