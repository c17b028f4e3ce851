import type { ChildContext } from '@gregor/runtime/child'
import { expect, test } from '@jest/globals'
import { FetchedRecords } from '@gregor/client'
import { batchesOf, buildRecordBatch } from '@gregor/protocol'
import fc from 'fast-check'
import type { Plan, PlanInput } from '../../src/continuous/plan/plan.ts'
import { InputPartition, type Portion } from '../../src/continuous/run/input-partition.ts'
import { PackedRows } from '../../src/continuous/run/packed-rows.ts'
import { rejectedRecords } from '../../src/continuous/run/rejected.ts'
import { RunningQuery } from '../../src/continuous/run/running-query.ts'
import { StepError } from '../../src/continuous/run/step-error.ts'

/** The values at consecutive offsets. A null represents a record that compaction has removed. */
type Batch = readonly (string | null)[]

const input = { role: 'stream', table: { topic: 't' } } as PlanInput
const isBad = (value: string): boolean => value.startsWith('bad')

function partitionWith(all: readonly Batch[], index: number): InputPartition {
  const partition = new InputPartition(input, { partition: index, topicId: '', offset: 0 })
  for (const values of all) {
    const records = values.flatMap((value, offsetDelta) =>
      value === null ? [] : [{ key: null, value: Buffer.from(value), headers: [], timestamp: 0, offsetDelta }]
    )
    const bytes = buildRecordBatch({ records, baseOffset: partition.fetchOffset })
    const nextOffset = partition.fetchOffset + values.length
    const batches = Array.from(batchesOf(bytes), (header) => ({ ...header, lastOffset: nextOffset - 1 }))
    partition.accept({
      records: { bytes, batches },
      nextOffset,
      highWatermark: nextOffset,
      startedAtMs: 0,
      isCutShort: false
    })
  }
  return partition
}

const valuesIn = (portions: readonly Portion[]): string[] =>
  portions
    .flatMap(({ slices }) => slices)
    .flatMap(({ records: { bytes, batches, fromOffset }, endOffset }) =>
      [...new FetchedRecords(bytes, batches, fromOffset)].filter(({ offset }) => offset < endOffset)
    )
    .map(({ value }) => String(value))

const failOnBad = (values: readonly string[]) => (values.some(isBad) ? new StepError('expression', 'bad') : undefined)

/**
 * Reads each partition to its end. `pauses` counts how often the query waited between steps while unread records
 * remained.
 */
async function run(partitions: readonly (readonly Batch[])[], failureOf = failOnBad) {
  const result = { accepted: [] as string[], rejected: [] as string[], steps: 0, pauses: 0 }
  const context = { clock: { monotonicMs: () => 0, wallMs: () => 0 }, pause: async () => {} } as unknown as ChildContext
  const query = new RunningQuery(context, {
    plan: { inputs: [input] } as unknown as Plan,
    kind: 'stream',
    rules: { latenessMs: 0, idleMs: 'never' },
    startOf: () => 0,
    hasState: () => false,
    stepper: {
      async run(portions, _previousMs, watermarkAfter) {
        result.steps++
        const values = valuesIn(portions)
        const failure = failureOf(values)
        if (failure) throw failure
        result.accepted.push(...values)
        watermarkAfter(new Map())
        return { rows: PackedRows.none, rejections: [] }
      }
    }
  })
  query.reader.partitions.push(...partitions.map(partitionWith))
  const hasRecords = (): boolean => query.reader.partitions.some(({ hasBuffered }) => hasBuffered)
  while (hasRecords()) {
    const progress = await query.next()
    if (progress?.hasBacklog === false && hasRecords()) result.pauses++
    const copies = rejectedRecords(progress?.rejections ?? [], { timestamp: 0, bytesMax: 1000 })
    result.rejected.push(...copies.map(({ value }) => String(value)))
  }
  return result
}

const removed = (count: number): null[] => Array.from({ length: count }, () => null)

test('a failing record is rejected even if compaction has removed the records around it', async () => {
  const { accepted, rejected, steps } = await run([
    [
      [null, 'bad 1', null],
      [...removed(300), 'a', ...removed(300), 'bad 2', null, 'b', null]
    ]
  ])
  expect({ accepted, rejected }).toEqual({ accepted: ['a', 'b'], rejected: ['bad 1', 'bad 2'] })
  expect(steps).toBeLessThan(40)
})

test('each record is accepted or rejected exactly once, in offset order within its partition', async () => {
  const batch = fc
    .array(fc.constantFrom('good', 'good', 'bad', null), { minLength: 1 })
    .filter((all) => all.some(Boolean))
  const property = fc.asyncProperty(fc.array(fc.array(batch, { maxLength: 3 }), { maxLength: 4 }), async (kinds) => {
    let count = 0
    const partitions = kinds.map((batches, partition) =>
      batches.map((values) => values.map((kind) => kind && `${kind} ${count++} in ${partition}`))
    )
    const { accepted, rejected } = await run(partitions)
    for (const [partition, batches] of partitions.entries()) {
      const values = batches.flat().filter((value) => value !== null)
      const own = (all: string[]): string[] => all.filter((value) => value.endsWith(`in ${partition}`))
      expect([own(accepted), own(rejected)]).toEqual([values.filter((value) => !isBad(value)), values.filter(isBad)])
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 50 })
})

test.each([1, 6])(
  'with one failing record in 100 and %i partitions, each failure takes at most 11 steps on average',
  async (count) => {
    const values = fc
      .sample(fc.nat(99), { seed: 1, numRuns: 6000, unbiased: true })
      .map((n) => (n === 0 ? 'bad' : 'good'))
    const batches = Array.from({ length: 120 }, (_, index) => values.slice(50 * index, 50 * (index + 1)))
    const partitions = Array.from({ length: count }, (_, own) => batches.filter((_, index) => index % count === own))
    const { rejected, steps, pauses } = await run(partitions)
    expect(rejected).toEqual(values.filter(isBad))
    expect(steps / rejected.length).toBeLessThanOrEqual(11)
    // The query pauses only once, after its first step, which has no records.
    expect(pauses).toBe(1)
  }
)

test('a step that needs too much memory is split, and no record is rejected for it', async () => {
  const values = Array.from({ length: 100 }, (_, index) => String(index))
  const beyond = (max: number) => (all: readonly string[]) =>
    all.length > max ? new StepError(undefined, 'out of memory') : undefined
  expect(await run([[values]], beyond(10))).toMatchObject({ accepted: values, rejected: [] })
  await expect(run([[values]], beyond(0))).rejects.toThrow('out of memory')
})
