import { KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import type { ScanProgress } from '../../../src/records/responses.ts'
import { parseRange, rangeText } from '../../../src/records/read/range.ts'
import { Scan, type ScanPlan, type Sift } from '../../../src/records/read/scan.ts'
import { batchOf, fetcherOf, sifterOf, type TestRecord } from '../support.ts'

const value = Buffer.from('found')
const plenty = { order: 'newest', rowsMax: 50, bytesMax: Infinity } as const

async function scan(plan: ScanPlan, sift: Sift, stepsMax = Infinity): Promise<ScanProgress> {
  const running = new Scan(plan, sift)
  for (let steps = 0; steps < stepsMax; steps++) {
    const stop = await running.step()
    if (stop !== undefined) return running.report(stop)
  }
  return running.report()
}

/** Partitions whose batches have offset gaps, as after compaction. */
const topics = fc.array(
  fc
    .array(fc.array(fc.tuple(fc.constantFrom(1, 1, 2, 300), fc.boolean()), { minLength: 1, maxLength: 5 }), {
      minLength: 1
    })
    .map((batches) => {
      let offset = 0
      return batches.map((batch) =>
        batch.map(([gap, passes]): TestRecord => ({ offset: (offset += gap), value: passes ? value : null }))
      )
    }),
  { minLength: 1, maxLength: 4 }
)
const plans = fc.record({
  order: fc.constantFrom('newest', 'oldest'),
  rowsMax: fc.integer({ min: 1, max: 20 }),
  bytesMax: fc.constantFrom(1, 4000, Infinity)
})

describe('Scan', () => {
  test('returns every match once and in order, no matter how often it is interrupted and resumed', async () => {
    const property = fc.asyncProperty(
      topics,
      plans,
      fc.integer({ min: 1, max: 4 }),
      fc.nat(5),
      async (logs, plan, batchesMax, lostAfter) => {
        const fetch = fetcherOf(
          logs.map((log) => log.map(batchOf)),
          batchesMax
        )
        let rest = rangeText(logs.map((log, partition) => ({ partition, from: 0, to: log.flat().at(-1)!.offset + 1 })))
        const rows = []
        for (let page = 0; rest !== ''; page++) {
          expect(page).toBeLessThan(1000)
          const report = await scan(
            { ...plan, range: parseRange(rest) },
            sifterOf(fetch),
            page % 2 === 0 ? lostAfter : Infinity
          )
          expect(report.rows.length).toBeLessThanOrEqual(plan.rowsMax)
          rows.push(...report.rows)
          rest = report.rest
        }
        if (plan.order === 'newest') rows.reverse()
        for (const [partition, log] of logs.entries()) {
          const matches = log.flat().filter((record) => record.value !== null)
          expect(rows.filter((row) => row.partition === partition).map(({ offset }) => Number(offset))).toEqual(
            matches.map(({ offset }) => offset)
          )
        }
        const times = rows.map(({ timestamp }) => timestamp)
        if (plan.bytesMax === Infinity) expect(times).toEqual(times.toSorted((a, b) => a - b))
      }
    )
    await fc.assert(property, { numRuns: 60 })
  })

  const log = Array.from({ length: 1000 }, (_, offset) => batchOf([{ offset, value }]))
  const fetch = fetcherOf([log, log], 100)

  test('reads only the end of a log to find the newest records', async () => {
    const asked: number[] = []
    const sift = sifterOf((partition, offset, bytesMax) => {
      asked.push(offset)
      return fetch(partition, offset, bytesMax)
    })
    const report = await scan({ ...plenty, range: parseRange('0:0-1000') }, sift)
    expect(report).toMatchObject({ stop: 'full', rest: '0:0-950', passed: '50', left: '950', reachedMs: 950 })
    expect(asked).toEqual([936])
  })

  test.each(['newest', 'oldest'] as const)(
    'skips deleted records whose batch is still in the log (%s first)',
    async (order) => {
      const batch = batchOf(Array.from({ length: 200 }, (_, offset) => ({ offset, value })))
      const report = await scan(
        { ...plenty, order, range: parseRange('0:0-200') },
        sifterOf(fetcherOf([[batch]], 1, 197))
      )
      expect(report).toMatchObject({ stop: 'end', rows: { length: 3 } })
    }
  )

  test('finishes an empty range without fetching', async () => {
    const report = await scan({ ...plenty, range: parseRange('0:7-7') }, () => Promise.reject(new Error('fetched')))
    expect(report).toMatchObject({ stop: 'end', rows: [] })
  })

  test('skips an unreadable partition but keeps it in the remaining range', async () => {
    const sift = sifterOf((partition, offset, bytesMax) =>
      partition === 0 ? Promise.reject(new KafkaError('no leader')) : fetch(partition, offset, bytesMax)
    )
    const report = await scan({ ...plenty, range: parseRange('0:0-3,1:0-3') }, sift)
    expect(report).toMatchObject({ stop: 'unreadable', rest: '0:0-3', notes: ['no leader'], rows: { length: 3 } })
  })

  test('fails when the Read permission is revoked', async () => {
    const refusal = new KafkaError('refused', { code: ErrorCode.TOPIC_AUTHORIZATION_FAILED })
    await expect(scan({ ...plenty, range: parseRange('0:0-3') }, () => Promise.reject(refusal))).rejects.toBe(refusal)
  })

  test.each(['0:1', '0:1-2,0:3-4', '0:-1-2', '0:0-9007199254740993', ','])('rejects the range %s', (text) => {
    expect(() => parseRange(text)).toThrow('List each partition once')
  })
})
