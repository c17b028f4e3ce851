import { describe, expect, test } from '@jest/globals'
import type { SinkRecord } from '../../../src/kit/index.ts'
import { NOON, recordOf, recordsOf, type TaskOptions, World } from './support/tasks.ts'

const HOUR = 3_600_000
const END = 45
/** The timestamps jump back and forth between hours, and the gaps in the offsets stand for transaction markers. */
const log = recordsOf(0, END - 2)
  .filter(({ origin }) => origin.offset % 7 !== 6)
  .map((record, at) => ({ ...record, timestamp: NOON + (((at * at) % 5) % 3) * HOUR + (at % 4 === 3 ? 2 * HOUR : 0) }))
const offsetsOf = (records: readonly SinkRecord[]) => records.map(({ origin }) => origin.offset)
const written = (world: World) =>
  Object.values(world.numbers)
    .flat()
    .sort((a, b) => a - b)
const hourly = { 'partition.by': 'hour', 'file.max.records': '10' }

/** Reads the log to its end, and waits until the last files are due. */
async function run(
  world: World,
  config: Record<string, string>,
  options: TaskOptions = {},
  records: readonly SinkRecord[] = log,
  size = 4
) {
  const { position, write } = await world.start(config, options)
  const rest = records.filter(({ origin }) => origin.offset >= position)
  for (let at = 0; at < rest.length; at += size) await write(rest.slice(at, at + size))
  await write([], END)
  world.nowMs += HOUR
  await write()
}

function dyingAt(step: number): TaskOptions {
  return {
    onStep() {
      if (step-- <= 0) throw new Error('killed')
    }
  }
}

async function stepsOf(config: Record<string, string>): Promise<number[]> {
  const steps: number[] = []
  await run(new World(), config, { onStep: () => void steps.push(steps.length) })
  expect(steps.length).toBeGreaterThan(20)
  return steps
}

describe('after a kill before or after any step', () => {
  const byClock = {
    'flush.size': '6',
    'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
    'partitioner.class': 'io.confluent.connect.storage.partitioner.HourlyPartitioner'
  }

  test.each([
    ['the same config', hourly, hourly],
    ['other limits and another time zone', hourly, { ...hourly, 'file.max.records': '3', timezone: 'Asia/Kolkata' }],
    ['no directories any more', hourly, {}],
    ['directories by the wall clock', byClock, byClock]
  ])('a successor with %s puts every offset in exactly one file', async (_, before, after) => {
    for (const step of await stepsOf(before)) {
      const world = new World()
      await expect(run(world, before, dyingAt(step))).rejects.toThrow('killed')
      world.nowMs += HOUR
      await run(world, after, dyingAt(step % 5), log, 3).catch(() => {})
      await run(world, after, {}, log, 100)
      expect(written(world)).toEqual(offsetsOf(log))
      expect([...world.temporary]).toEqual([])
    }
  })

  test('a successor writes each remaining record exactly once, even if compaction has removed some records', async () => {
    const compacted = log.filter(({ origin }) => origin.offset % 3 === 1)
    for (const step of await stepsOf(hourly)) {
      const world = new World()
      await expect(run(world, hourly, dyingAt(step))).rejects.toThrow('killed')
      const before = written(world)
      await run(world, hourly, dyingAt(step % 4), compacted).catch(() => {})
      await run(world, hourly, {}, compacted)
      expect(written(world)).toEqual([...new Set([...before, ...offsetsOf(compacted)])].sort((a, b) => a - b))
    }
  })
})

test('a predecessor that was frozen at any step writes no duplicates, no matter when it resumes', async () => {
  for (const step of await stepsOf(hourly)) {
    for (const wakesAfter of [0, 2, 3, Infinity]) {
      const world = new World()
      let [remaining, untilWaking] = [step, wakesAfter]
      let wake!: () => void
      let predecessor!: Promise<unknown>
      await new Promise<void>((frozen) => {
        const onStep = () =>
          remaining-- === 0 ? new Promise<void>((resolve) => frozen(void (wake = resolve))) : undefined
        predecessor = run(world, hourly, { onStep }).catch((error: Error) => expect(error.message).toBe('fenced'))
      })
      const finishPredecessor = async () => void (wake(), await predecessor)
      await run(
        world,
        { 'file.max.records': '7' },
        { onStep: () => (untilWaking-- === 0 ? finishPredecessor() : undefined) }
      )
      await finishPredecessor()
      expect(written(world)).toEqual(offsetsOf(log))
    }
  }
})

describe('a successor leaves a record out of a planned file', () => {
  const config = { 'partition.by': 'day' }
  const withBad = (bad: Partial<SinkRecord>) =>
    [0, 1, 2, 3, 4].map((at) => recordOf(at, [1, 4].includes(at) ? bad : {}))

  test.each([
    ['if the writer has rejected it', withBad({ timestamp: -1 }), withBad({ timestamp: -1 }), 2],
    ['if a converter has rejected it', [0, 2, 3].map((at) => recordOf(at)), recordsOf(0, 5), 0]
  ])('%s', async (_, first, again, rejections) => {
    const world = new World()
    await expect(run(world, config, dyingAt(1), first)).rejects.toThrow('killed')
    await expect(run(world, config, dyingAt(1), again)).rejects.toThrow('killed')
    await run(world, config, {}, again)
    expect([written(world), world.rejected.length]).toEqual([[0, 2, 3], rejections])
  })
})

test('a planned file keeps its format after the config has changed', async () => {
  const world = new World()
  await run(world, { 'file.max.records': '2' }, dyingAt(1)).catch(() => {})
  await run(world, { format: 'csv' })
  expect([...world.files.keys()]).toEqual(['orders/orders+0+0000000000.json', 'orders/orders+0+0000000002.csv'])
  expect(String(world.files.get('orders/orders+0+0000000000.json'))).toBe('{"n":0}\n{"n":1}\n')
})

test('a successor task does not reread the records of a plan if all of the planned files exist', async () => {
  const world = new World()
  await run(world, { 'file.max.records': '2' }, dyingAt(3)).catch(() => {})
  expect((await world.start({})).position).toBe(2)
})

describe('a file that is moved away after a failure', () => {
  const first = 'orders/orders+0+0000000000.json'

  test('is not written again if the task could note it', async () => {
    const world = new World()
    const onStep = () => {
      if (world.files.size === 1 && world.temporary.delete('orders/orders+1+0000000000.jsontask1'))
        throw new Error('full')
    }
    const config = { 'file.max.records': '2' }
    const records = [...recordsOf(0, 2), ...recordsOf(0, 2, 1)]
    await expect((await world.start(config, { onStep, partitions: 2 })).write(records)).rejects.toThrow('full')
    expect(world.files.delete(first)).toBe(true)
    const { position, write } = await world.start(config, { partitions: 2 })
    await write(records.slice(position))
    expect(world.numbers).toEqual({ 'orders/orders+1+0000000000.json': [0, 1] })
  })

  test('is named in the status if the task was killed, and comes again with the same content', async () => {
    const world = new World()
    await run(world, { 'file.max.records': '2' }, dyingAt(3)).catch(() => {})
    expect(world.files.delete(first)).toBe(true)
    await run(world, {})
    expect([world.details['possiblyRepeatedFiles'], world.numbers[first]]).toEqual([first, [0, 1]])
  })
})

test("resumes from the group's committed offset if it is ahead of the saved state", async () => {
  const world = new World()
  await (await world.start({ 'file.max.records': '2' })).write(recordsOf(0, 2))
  expect((await world.start({}, { committed: 1 })).position).toBe(2)
  expect((await world.start({}, { committed: 9 })).position).toBe(9)
})

describe.each([
  ['a topic that was created again', { topicId: 'second' }],
  ['offsets that were reset', { id: 'second' }]
])('with %s', (_, options) => {
  const config = { 'file.max.records': '1' }
  const path = 'orders/orders+0+0000000000.json'
  const other = [recordOf(0, { value: new Map([['n', 7]]) })]

  test('an existing file with the same name and size blocks the task until the file is moved away', async () => {
    const world = new World()
    await (await world.start(config)).write(recordsOf(0, 1))
    const task = await world.start(config, options)
    expect(task.position).toBe(0)
    await expect(task.write(other)).rejects.toThrow(`The file ${path} already exists with other content`)
    await expect(world.start(config, options)).rejects.toThrow('already exists with other content')
    expect(world.numbers).toEqual({ [path]: [0] })
    world.files.clear()
    expect(await (await world.start(config, options)).write(other)).toEqual([1])
    expect(world.numbers).toEqual({ [path]: [7] })
  })

  test('an existing file with the same content is treated as already written', async () => {
    const world = new World()
    await (await world.start(config)).write(recordsOf(0, 1))
    expect(await (await world.start(config, options)).write(recordsOf(0, 1))).toEqual([1])
  })
})
