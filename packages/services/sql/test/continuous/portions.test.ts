import { describe, expect, test } from '@jest/globals'
import type { BatchHeader } from '@gregor/protocol'
import fc from 'fast-check'
import type { PlanInput } from '../../src/continuous/plan/plan.ts'
import { InputPartition } from '../../src/continuous/run/input-partition.ts'
import { choosePortions } from '../../src/continuous/run/portions.ts'

/** Each fetch has one batch with the given offsets, followed by a transaction marker. */
function partitionWith(role: PlanInput['role'], fetches: readonly (readonly number[])[]): InputPartition {
  const input = { role, table: { topic: role } } as PlanInput
  const partition = new InputPartition(input, { partition: 0, topicId: '', offset: 0 })
  for (const offsets of fetches) {
    const batch = { baseOffset: offsets[0], lastOffset: offsets.at(-1), count: offsets.length } as BatchHeader
    const nextOffset = batch.lastOffset + 2
    partition.accept({
      records: { bytes: Buffer.alloc(1), batches: [batch] },
      nextOffset,
      highWatermark: nextOffset,
      startedAtMs: 0,
      isCutShort: false
    })
  }
  return partition
}

describe('the records of a step', () => {
  test('are each chosen once and in order, whatever the step sizes and the gaps between offsets', () => {
    const gaps = fc.array(fc.array(fc.nat(3), { minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: 4 })
    const property = fc.property(
      fc.array(gaps, { minLength: 1, maxLength: 4 }),
      fc.array(fc.integer({ min: 1, max: 50 }), { minLength: 1 }),
      (all, limits) => {
        const offsets = all.map((fetches) => {
          let next = -2
          return fetches.map((batch) => batch.map((gap, index) => (next += gap + (index === 0 ? 2 : 1))))
        })
        const partitions = offsets.map((fetches) => partitionWith('stream', fetches))
        const seen = partitions.map((): number[] => [])
        for (let step = 0; partitions.some(({ hasBuffered }) => hasBuffered); step++) {
          const limit = limits[step % limits.length]!
          const before = seen.flat().length
          for (const { partition, slices, endOffset } of choosePortions(partitions, limit, undefined)) {
            const index = partitions.indexOf(partition)
            for (const slice of slices)
              seen[index]!.push(
                ...offsets[index]!.flat().filter(
                  (offset) => offset >= slice.records.fromOffset && offset < slice.endOffset
                )
              )
            partition.advanceTo(endOffset)
          }
          expect(seen.flat().length - before).toBeLessThanOrEqual(limit)
        }
        expect(seen).toEqual(offsets.map((fetches) => fetches.flat()))
      }
    )
    fc.assert(property, { seed: 1 })
  })

  test('include stream records only once the table has reached the barrier', () => {
    const [table, stream] = [
      partitionWith('table', [[0, 1, 2]]),
      partitionWith('stream', [
        [0, 1],
        [3, 4]
      ])
    ]
    const endsWith = (limit: number, tableEnd: number) =>
      choosePortions(
        [stream, table],
        limit,
        new Map([
          [table, tableEnd],
          [stream, 3]
        ])
      ).map(({ endOffset }) => endOffset)
    expect(endsWith(2, 4)).toEqual([2])
    expect(endsWith(100, 9)).toEqual([4])
    expect(endsWith(100, 4)).toEqual([4, 3])
  })
})

test('buffered records do not keep the rest of their fetch response in memory', () => {
  const partition = partitionWith('stream', [])
  const bytes = Buffer.alloc(4 << 20)
    .subarray(1000, 1200)
    .fill('record')
  const batches = [{ baseOffset: 0, lastOffset: 0, count: 1 } as BatchHeader]
  partition.accept({ records: { bytes, batches }, nextOffset: 1, highWatermark: 1, startedAtMs: 0, isCutShort: false })
  const buffered = partition.peek(1).slices[0]!.records.bytes
  expect(buffered).toEqual(bytes)
  expect(buffered.buffer.byteLength).toBe(partition.bufferedBytes)
})
