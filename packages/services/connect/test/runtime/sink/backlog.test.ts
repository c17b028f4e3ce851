import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { groupBy } from '@gregor/base'
import { RecordError } from '@gregor/data'
import { headersOfRead, OrderError, type SinkRecord, TableError } from '../../../src/kit/index.ts'
import { Backlog } from '../../../src/runtime/sink/backlog.ts'
import { endsOf } from '../../../src/runtime/sink/halving.ts'
import { Holds } from '../../../src/runtime/sink/holds.ts'

interface Row {
  readonly id: string
  readonly parent?: string | undefined
  readonly isBad?: boolean
  readonly isRead?: boolean
}

/** A task whose topics have one partition each, and whose target checks foreign keys when it commits. */
function taskOf(topics: Readonly<Record<string, readonly Row[]>>, tolerates = false) {
  const state = { nowMs: 0, missing: new Set<string>(), written: [] as string[], rejected: [] as string[] }
  const clock = { monotonicMs: () => state.nowMs, wallMs: () => state.nowMs }
  const starts = Object.keys(topics).map((topic) => ({ topic, partition: 0, offset: 0 }))
  const positions = new Map(starts.map(({ topic }) => [topic, 0]))
  const rowOf = ({ origin }: SinkRecord): Row => topics[origin.topic]![origin.offset]!
  const holds = new Holds(
    {
      assign: (places) => places.forEach(({ topic, offset }) => positions.set(topic, offset)),
      unassign: (places) => places.forEach(({ topic }) => positions.delete(topic))
    },
    clock
  )
  const activity = { busyAtMs: -Infinity }
  const backlog = new Backlog({
    clock,
    holds,
    activity,
    tolerates,
    consumer: { pause: () => {}, resume: () => {} },
    flush: async () => {},
    async write({ records }) {
      const rows = records.map(rowOf)
      const ids = new Set([...state.written, ...rows.map(({ id }) => id)])
      if (records.some(({ topic }) => state.missing.has(topic))) throw new TableError('missing')
      if (rows.some(({ parent }) => parent !== undefined && !ids.has(parent))) throw new OrderError('early')
      if (rows.some(({ isBad }) => isBad)) throw new RecordError('bad')
      state.written.push(...rows.map(({ id }) => id))
    },
    async reject(record, error) {
      if (!tolerates) throw error
      state.rejected.push(rowOf(record).id)
    }
  })
  backlog.start(starts)
  const recordOf = (topic: string, offset: number): SinkRecord => ({
    topic,
    keySchema: null,
    key: null,
    valueSchema: null,
    value: null,
    headers: topics[topic]![offset]!.isRead ? headersOfRead({ source: topic, isFirst: false, range: undefined }) : [],
    origin: { topic, partition: 0, offset }
  })
  async function run(seconds: number): Promise<void> {
    for (const endMs = state.nowMs + 1000 * seconds; state.nowMs < endMs; state.nowMs += 1000) {
      holds.retryDue()
      const records = [...positions].flatMap(([topic, offset]) =>
        topics[topic]!.slice(offset, offset + 3).map((_, at) => recordOf(topic, offset + at))
      )
      for (const { topic, offset } of endsOf(records)) positions.set(topic, offset)
      await backlog.write({ records, ends: endsOf(records) })
      await backlog.retry()
    }
  }
  const stopped = () =>
    backlog.obstacles.filter(({ stoppedAtMs }) => stoppedAtMs <= state.nowMs).map(({ topic }) => topic)
  return { state, activity, run, stopped }
}

describe('Backlog', () => {
  test('writes each record once and in the order of its partition, wherever its parent is', async () => {
    const shapes = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c'), fc.option(fc.nat())), {
      maxLength: 30,
      size: 'max'
    })
    const property = fc.asyncProperty(shapes, fc.constantFrom('a', 'none'), async (shape, missing) => {
      const rows = shape.map(([topic, parent], at) => ({
        topic,
        id: String(at),
        parent: parent === null ? undefined : String(parent % shape.length)
      }))
      const topics = Object.fromEntries(groupBy(rows, ({ topic }) => topic))
      const { state, run, stopped } = taskOf(topics)
      state.missing.add(missing)
      await run(5)
      state.missing.clear()
      await run(30)
      for (const own of Object.values(topics)) {
        const ids = own.map(({ id }) => id)
        expect(state.written.filter((id) => ids.includes(id))).toEqual(ids)
      }
      expect(stopped()).toEqual([])
    })
    await fc.assert(property, { seed: 1, numRuns: 100 })
  })

  test('stops only the topics of a bad record, of a missing table and of a row without a parent', async () => {
    const { state, run, stopped } = taskOf({
      bad: [{ id: 'before' }, { id: 'bad', isBad: true }, { id: 'after' }],
      missing: [{ id: 'missing' }],
      orphans: [{ id: 'orphan', parent: 'nobody' }],
      fine: Array.from({ length: 9 }, (_, at) => ({ id: String(at) }))
    })
    state.missing.add('missing')
    await run(60)
    expect(state.written.toSorted().join()).toBe('0,1,2,3,4,5,6,7,8,before')
    expect(stopped().toSorted()).toEqual(['bad', 'missing', 'orphans'])
  })

  test('gives up on an early record only after a quiet time, and never during a read of its table', async () => {
    const { state, activity, run, stopped } = taskOf(
      {
        changes: [{ id: 'orphan', parent: 'nobody' }, { id: 'next' }],
        snapshot: [{ id: 'read', parent: 'later', isRead: true }]
      },
      true
    )
    activity.busyAtMs = 20_000
    await run(45)
    expect(state.rejected).toEqual([])
    await run(100)
    expect([state.rejected, state.written, stopped()]).toEqual([['orphan'], ['next'], ['snapshot']])
  })
})
