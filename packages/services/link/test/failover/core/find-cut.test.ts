import { describe, expect, test } from '@jest/globals'
import { ATTRIBUTE, type BatchHeader } from '@gregor/protocol'
import { type CutLog, findCut, unfinishedAt } from '../../../src/failover/core/find-cut.ts'
import { PartCollector } from '../../../src/failover/core/parts.ts'

interface Entry {
  readonly transaction: number
  readonly producerId: number
  readonly epoch: number
  readonly kind: 'data' | 'commit' | 'abort'
  readonly trueMs: number
  readonly stampMs: number
}

interface Habits {
  readonly bumpsEpoch: boolean
  /** The time over which the markers of one transaction are usually spread. */
  readonly spreadMs: number
  readonly lateChance: number
  readonly stamps: 'clock' | 'event time' | 'ahead'
}

const CUT_MS = 2500
const SEEDS = Array.from({ length: 50 }, (_, seed) => seed + 1)

/** Producers write to random logs. Each log is then copied up to its own moment after `CUT_MS`. */
function history(seed: number, { bumpsEpoch, spreadMs, lateChance, stamps }: Habits) {
  let state = seed * 7919
  const random = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647
  const source = Array.from({ length: 2 + Math.floor(random() * 6) }, (): Entry[] => [])
  const skews = source.map(() => (spreadMs === 0 ? 0 : random()))
  let transaction = 0
  for (let producerId = Math.floor(random() * 4); producerId >= 0; producerId--) {
    for (let [nowMs, epoch] = [random() * 30, 0]; nowMs < CUT_MS + 600; transaction++) {
      const written = new Set<number>()
      for (let batches = 1 + Math.floor(random() * 4); batches > 0; batches--) {
        const log = Math.floor(random() * source.length)
        nowMs += 1 + random() * 6
        const stampMs = { clock: nowMs - 1, 'event time': random() * 10, ahead: nowMs + 60_000 }[stamps]
        source[log]!.push({ transaction, producerId, epoch, kind: 'data', trueMs: nowMs, stampMs: Math.floor(stampMs) })
        written.add(log)
      }
      const decidedMs = (nowMs += 3 + random() * 5)
      const kind = random() < 0.1 ? 'abort' : 'commit'
      if (bumpsEpoch) epoch++
      for (const log of written) {
        const trueMs = decidedMs + random() * spreadMs + (random() < lateChance ? random() * 300 : 0)
        source[log]!.push({ transaction, producerId, epoch, kind, trueMs, stampMs: Math.floor(trueMs + skews[log]!) })
        nowMs = Math.max(nowMs, trueMs)
      }
      nowMs += 1 + random() * 15
    }
  }
  for (const entries of source) entries.sort((a, b) => a.trueMs - b.trueMs)
  const copies = source.map((entries) => {
    const untilMs = CUT_MS + (random() < 0.5 ? 0 : random() * 300)
    return entries.filter(({ trueMs }) => trueMs <= untilMs)
  })
  return { source, copies }
}

const endAt = (entries: readonly Entry[], atMs: number): number => entries.filter(({ trueMs }) => trueMs <= atMs).length

function logOf(entries: readonly Entry[], floorMs: number, fromMs = 0): CutLog {
  const from = endAt(entries, fromMs)
  const collector = new PartCollector(from === 0)
  for (const [offset, { producerId, epoch, kind, stampMs }] of entries.entries()) {
    const attributes = ATTRIBUTE.TRANSACTIONAL | (kind === 'data' ? 0 : ATTRIBUTE.CONTROL)
    const batch = { producerId, producerEpoch: epoch, baseOffset: offset, maxTimestamp: stampMs, attributes, count: 1 }
    if (offset >= from) collector.add({ ...batch, baseSequence: 1 } as BatchHeader, kind === 'commit')
  }
  return { parts: collector.parts, end: endAt(entries, CUT_MS), floor: endAt(entries, floorMs) }
}

/** Uses the model's own numbers for the transactions. Returns the commit markers that stay although others do not. */
function tornMarkers({ source, copies }: ReturnType<typeof history>, ends: readonly number[]) {
  const commits = source.flatMap((entries, log) =>
    entries.flatMap(({ kind, transaction }, offset) =>
      kind === 'commit' ? { transaction, log, offset, isKept: offset < Math.min(ends[log]!, copies[log]!.length) } : []
    )
  )
  const lost = new Set(commits.filter(({ isKept }) => !isKept).map(({ transaction }) => transaction))
  return commits.filter(({ isKept, transaction }) => isKept && lost.has(transaction))
}

/** The greatest ends at which no transaction is torn and each producer keeps a prefix of its transactions. */
function bestEnds({ source, copies }: ReturnType<typeof history>): number[] {
  const ends = copies.map((entries) => endAt(entries, CUT_MS))
  for (let before = ''; before !== ends.join();) {
    before = ends.join()
    const firstLost = new Map<number, number>()
    for (const [log, entries] of source.entries())
      for (const { kind, producerId, transaction } of entries.slice(ends[log]))
        if (kind === 'commit') firstLost.set(producerId, Math.min(transaction, firstLost.get(producerId) ?? Infinity))
    for (const [log, entries] of source.entries()) {
      const offset = entries.findIndex(
        (one) => one.kind === 'commit' && one.transaction >= firstLost.get(one.producerId)!
      )
      if (offset >= 0) ends[log] = Math.min(ends[log]!, offset)
    }
  }
  return ends
}

const commitsBelow = (copies: readonly (readonly Entry[])[], ends: readonly number[]): number[] =>
  copies.map((entries, log) => entries.slice(0, ends[log]).filter(({ kind }) => kind === 'commit').length)

test('with an epoch for each transaction, finds the greatest consistent cut', () => {
  for (const seed of SEEDS) {
    const made = history(seed, { bumpsEpoch: true, spreadMs: 20, lateChance: 0.05, stamps: 'event time' })
    const logs = made.copies.map((entries) => logOf(entries, 0))
    const { ends } = findCut(logs, () => true)
    expect([seed, commitsBelow(made.copies, ends)]).toEqual([seed, commitsBelow(made.copies, bestEnds(made))])
    expect(unfinishedAt(logs, ends).doubtful).toEqual([])
  }
})

describe.each<Omit<Habits, 'bumpsEpoch'>>([
  { spreadMs: 0, lateChance: 0, stamps: 'clock' },
  { spreadMs: 0, lateChance: 0.03, stamps: 'event time' },
  { spreadMs: 2, lateChance: 0.03, stamps: 'ahead' },
  { spreadMs: 8, lateChance: 0, stamps: 'clock' },
  { spreadMs: 8, lateChance: 0.03, stamps: 'clock' }
])('with producers that keep their epoch, and %j', (habits) => {
  const made = (seed: number) => history(seed, { ...habits, bumpsEpoch: false })

  test('tears no transaction, and leaves none in doubt', () => {
    let tornWithout = 0
    for (const seed of SEEDS) {
      const model = made(seed)
      const logs = model.copies.map((entries) => logOf(entries, 0))
      const { ends } = findCut(logs, () => true)
      const { transactions, doubtful } = unfinishedAt(logs, ends)
      expect([seed, tornMarkers(model, ends), doubtful]).toEqual([seed, [], []])
      expect(transactions.flatMap(({ committed }) => committed)).toEqual([])
      tornWithout += Math.sign(
        tornMarkers(
          model,
          logs.map(() => Infinity)
        ).length
      )
    }
    expect(tornWithout).toBeGreaterThan(SEEDS.length / 3)
  })

  test('with a floor and only the last seconds of the logs, lists whatever it tears', () => {
    let belowFloor = 0
    for (const seed of SEEDS) {
      const model = made(seed)
      const logs = model.copies.map((entries) => logOf(entries, CUT_MS - 1000, 500))
      const { ends, isOpenEnded } = findCut(logs, (_, fromMs) => fromMs >= 500)
      const { transactions, doubtful } = unfinishedAt(logs, ends)
      const listed = [...doubtful, ...transactions.flatMap(({ committed }) => committed)]
      const isListed = (torn: { log: number; offset: number }): boolean =>
        listed.some(({ log, marker }) => log === torn.log && marker!.offset === torn.offset)
      if (!isOpenEnded) expect([seed, tornMarkers(model, ends).filter((torn) => !isListed(torn))]).toEqual([seed, []])
      if (habits.lateChance === 0) expect([seed, tornMarkers(model, ends)]).toEqual([seed, []])
      if (logs.some(({ floor }, log) => ends[log]! < floor)) belowFloor++
    }
    if (habits.lateChance === 0) expect(belowFloor).toBe(0)
  })

  test('without a cut, lists each torn transaction that has a part in the logs', () => {
    for (const seed of SEEDS) {
      const model = made(seed)
      const logs = model.copies.map((entries) => logOf(entries, 0))
      const ends = logs.map(() => Infinity)
      const { transactions, doubtful } = unfinishedAt(logs, ends)
      const listed = [...doubtful, ...transactions.flatMap(({ committed }) => committed)]
      const missed = tornMarkers(model, ends)
        .filter(({ log, offset }) => offset < logs[log]!.end)
        .filter((torn) => !listed.some(({ log, marker }) => log === torn.log && marker!.offset === torn.offset))
      expect([seed, missed]).toEqual([seed, []])
    }
  })
})
