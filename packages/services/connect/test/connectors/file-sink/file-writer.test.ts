import { describe, expect, test } from '@jest/globals'
import type { Schema, Value } from '@gregor/data'
import { NOON, recordOf, recordsOf, World } from './support/tasks.ts'

const MINUTE = 60_000
const confluent = { 'flush.size': '1000', 'format.class': 'io.confluent.connect.s3.format.json.JsonFormat' }
const partitioner = (name: string) => ({
  ...confluent,
  'partitioner.class': `io.confluent.connect.storage.partitioner.${name}Partitioner`
})
const object = (fields: Record<string, Value>) => ({ value: new Map(Object.entries(fields)) })

/** Returns the directories of the files, after all records have been written. */
async function directoriesOf(
  config: Record<string, string>,
  records: Parameters<typeof recordOf>[1][],
  world = new World()
) {
  const { write } = await world.start(config)
  await write(records.map((more, offset) => recordOf(offset, more)))
  world.nowMs += 10 * MINUTE
  await write()
  return [...world.files.keys()].map((path) => path.replace(/\/[^/]*$/, ''))
}

describe('closing files', () => {
  test.each([
    ['the defaults', {}, 'orders/orders+0+0000000005.json'],
    ["Confluent's defaults", confluent, 'orders/partition=0/orders+0+0000000005.json'],
    [
      'rotation by record time',
      { ...confluent, 'rotate.interval.ms': '1000', 'timestamp.extractor': 'Record' },
      'orders/partition=0/orders+0+0000000005.json'
    ]
  ])(
    'closes the file of an idle topic after ten minutes with %s, and only then reports its offsets',
    async (_, config, path) => {
      const world = new World()
      const { write } = await world.start(config)
      expect(await write(recordsOf(5, 7), 8)).toEqual([5])
      world.nowMs += 10 * MINUTE - 1
      expect(await write()).toEqual([])
      world.nowMs += 1
      expect(await write()).toEqual([8])
      expect(world.numbers).toEqual({ [path]: [5, 6] })
      expect(await write([], 12)).toEqual([12])
    }
  )

  test('closes a file when it reaches file.max.bytes', async () => {
    const world = new World()
    await (await world.start({ 'file.max.bytes': '24' })).write(recordsOf(0, 7))
    expect(Object.values(world.numbers)).toEqual([
      [0, 1, 2],
      [3, 4, 5]
    ])
  })

  test('closes the largest files when the spool is full', async () => {
    const world = new World()
    const { write } = await world.start({ 'spool.max.bytes': '80' }, { partitions: 3 })
    await write([...recordsOf(0, 2, 0), ...recordsOf(0, 8, 1), ...recordsOf(0, 3, 2)])
    expect([...world.files.keys()]).toEqual(['orders/orders+1+0000000000.json'])
    expect(world.details).toMatchObject({ filesWritten: 1, spooledBytes: 40 })
  })

  test('rotate.interval.ms closes a file before the record that exceeds it', async () => {
    const world = new World()
    const { write } = await world.start({ ...confluent, 'rotate.interval.ms': '100', 'timestamp.extractor': 'Record' })
    await write([0, 99, 100, 50, 200].map((ms, offset) => recordOf(offset, { timestamp: NOON + ms })))
    expect(Object.values(world.numbers)).toEqual([
      [0, 1],
      [2, 3]
    ])
  })

  test('rotate.schedule.interval.ms is measured from midnight in the configured time zone', async () => {
    const world = new World()
    const { write } = await world.start({
      ...confluent,
      'rotate.schedule.interval.ms': '3600000',
      timezone: 'Asia/Kolkata'
    })
    await write(recordsOf(0, 1))
    world.nowMs += 30 * MINUTE - 1
    expect(await write()).toEqual([])
    world.nowMs += 1
    expect(await write()).toEqual([1])
  })

  test('commits the plans of 320 partitions in a few steps', async () => {
    const world = new World()
    const { write } = await world.start({ 'file.max.records': '1' }, { partitions: 320 })
    await write(Array.from({ length: 320 }, (_, partition) => recordOf(0, {}, partition)))
    expect([world.files.size, world.commits]).toEqual([320, 40])
  })

  test.each([
    ['the short names', { 'file.max.records': '100' }, 1],
    [
      'schema.compatibility=NONE',
      { ...confluent, 'flush.size': '100', 'format.class': 'io.confluent.connect.s3.format.avro.AvroFormat' },
      2
    ]
  ])('with %s, alternating schemas do not result in many small files', async (_, config, count) => {
    const world = new World()
    const schemaOf = (name: string): Schema => ({
      type: 'struct',
      optional: false,
      fields: [{ name, schema: { type: 'int32', optional: false } }]
    })
    const records = recordsOf(0, 100).map((record, at) => ({
      ...record,
      valueSchema: schemaOf(`v${at % 2}`),
      value: [at]
    }))
    await (await world.start(config)).write(records)
    expect(world.files.size).toBe(count)
  })
})

describe('tombstones', () => {
  const records = [{}, { key: 'gone', value: null }]

  test('are written with their key and offset by default', async () => {
    const world = new World()
    expect(await directoriesOf({}, records, world)).toEqual(['orders', 'orders/_tombstones'])
    expect(String(world.files.get('orders/_tombstones/orders+0+0000000001.json.tombstones'))).toBe(
      '{"key":"gone","offset":1}\n'
    )
  })

  test("are bad records if the connector uses Confluent's class name", async () => {
    const world = new World()
    await directoriesOf(confluent, records, world)
    expect(world.rejected).toEqual([expect.stringContaining('behavior.on.null.values')])
  })

  test('are counted if they are ignored', async () => {
    const world = new World()
    expect(await directoriesOf({ 'behavior.on.null.values': 'ignore' }, records, world)).toEqual(['orders'])
    expect(world.details['tombstonesIgnored']).toBe(1)
  })
})

test('notes where a read of a table starts, unless it is incomplete or replaces nothing', async () => {
  const world = new World()
  const { writer } = await world.start({})
  const end = (offset: number, starts: number[], isComplete = true) =>
    writer.endRead({ topic: 'orders', partition: 0, offset }, 'shop.orders', { topicId: 'first', starts, isComplete })
  await end(3, [0, 0])
  await end(6, [4, 0], false)
  await end(9, [7, 2])
  await end(9, [7, 2])
  expect(Array.from(world.files, ([path, bytes]) => [path, JSON.parse(String(bytes))])).toEqual([
    ['_reads/orders+0+0000000009.read', { source: 'shop.orders', topic: 'orders', starts: [7, 2] }]
  ])
})

test('notes a read once if only the deletes that follow it are left', async () => {
  const world = new World()
  const { writer } = await world.start({})
  const range = { topicId: 'first', starts: [7], isComplete: true }
  for (const offset of [11, 12]) await writer.recallRead({ topic: 'orders', partition: 0, offset }, 'shop', range)
  expect(Array.from(world.files, ([path, bytes]) => [path, JSON.parse(String(bytes))])).toEqual([
    ['_reads/orders+0+0000000011.read', { source: 'shop', topic: 'orders', starts: [7] }]
  ])
})

test("does not pass off the offsets of a read as those of the topic's copy", async () => {
  const world = new World()
  const { writer } = await world.start({}, { topicId: 'copy' })
  const range = { topicId: 'first', starts: [7], isComplete: true }
  await writer.endRead({ topic: 'orders', partition: 0, offset: 9 }, 'shop', range)
  expect([world.files.size, world.details['staleRows']]).toEqual([0, expect.stringMatching(/^orders: /)])
})

describe('directories', () => {
  test('follow the time zone across a change to summer time', async () => {
    const times = ['2026-03-28T23:00Z', '2026-03-29T00:59Z', '2026-03-29T01:00Z'].map((time) => ({
      timestamp: Date.parse(time)
    }))
    expect(await directoriesOf({ 'partition.by': 'hour', timezone: 'Europe/Berlin' }, times)).toEqual(
      ['00', '01', '03'].map((hour) => `orders/year=2026/month=03/day=29/hour=${hour}`)
    )
  })

  test('are based on a nested timestamp field in any common format, and a record without a timestamp is rejected', async () => {
    const world = new World()
    const micros: Schema = { type: 'int64', optional: false, name: 'io.debezium.time.MicroTimestamp' }
    const struct = (name: string, schema: Schema): Schema => ({
      type: 'struct',
      optional: false,
      fields: [{ name, schema }]
    })
    const at = (time: Value) => object({ after: new Map([['at', time]]) })
    const records = [
      ...[NOON, String(NOON), '2026-03-28', '2026-03-28 23:59:59.999999', '2026-03-29T01:00:00+02'].map(at),
      { valueSchema: struct('after', struct('at', micros)), value: [[BigInt(NOON) * 1000n]] },
      ...['yesterday', '2026-13-01', null, NOON * 1000, NOON / 1000].map(at),
      object({})
    ]
    expect(await directoriesOf({ 'partition.by': 'day', 'timestamp.field': 'after.at' }, records, world)).toEqual([
      'orders/year=2026/month=03/day=28'
    ])
    expect(world.rejected).toEqual(Array(6).fill(expect.stringContaining('after.at')))
  })

  test("follow path.format and partition.duration.ms of Confluent's TimeBasedPartitioner", async () => {
    const config = {
      ...partitioner('TimeBased'),
      'path.format': "'dt'=YYYY-MM-dd/yy'h'HHmm/",
      'partition.duration.ms': '900000',
      'timestamp.extractor': 'Record'
    }
    expect(await directoriesOf(config, [{ timestamp: NOON + 29 * MINUTE }])).toEqual(['orders/dt=2026-03-28/26h1215'])
  })

  test('cannot be escaped through a field value or a topic name', async () => {
    const world = new World()
    const records = [
      ...['eu', '../../x', 'a\\b\r\n', '\ud800', null, 'x'.repeat(300)].map((region) => object({ region })),
      { ...object({ region: 7 }), topic: '..' },
      { ...object({ region: true }), topic: '/etc' }
    ]
    expect(await directoriesOf({ ...partitioner('Field'), 'partition.field.name': 'region' }, records, world)).toEqual([
      ...['eu', '..%2F..%2Fx', 'a%5Cb%0D%0A', '%EF%BF%BD', 'null'].map((name) => `orders/region=${name}`),
      '%2E./region=7',
      '%2Fetc/region=true'
    ])
    expect(world.rejected).toEqual([expect.stringContaining('255 bytes')])
  })
})

test('a CSV file with one column tells a null from an empty string, and has no empty line', async () => {
  const world = new World()
  const { write, writer } = await world.start({ format: 'csv' })
  let offset = 0
  for (const values of [[''], ['', null], ['x']]) {
    await write(values.map((a) => recordOf(offset++, { value: new Map([['a', a]]) })))
    await writer.flush()
  }
  expect([...world.files.values()].map(String)).toEqual([
    'a\r\n""\r\n',
    'a,__gregor_empty\r\n"",\r\n,\r\n',
    'a,__gregor_empty\r\nx,\r\n'
  ])
})

test('with schema.compatibility=NONE, a changed type adds a lead file and leaves the objects as they are', async () => {
  const config = { 'flush.size': '1', 'format.class': 'io.confluent.connect.s3.format.avro.AvroFormat' }
  const recordWith = (offset: number, type: 'int32' | 'float64', value: number) =>
    recordOf(offset, {
      valueSchema: { type: 'struct', optional: false, fields: [{ name: 'n', schema: { type, optional: false } }] },
      value: [value]
    })
  const [both, alone] = [new World(), new World()]
  await (await both.start(config)).write([recordWith(0, 'int32', 10), recordWith(1, 'float64', 10.75)])
  await (await alone.start(config)).write([recordWith(1, 'float64', 10.75)])
  const [lead, , last] = [...both.files.keys()].sort()
  expect(lead).toBe('orders/partition=0/+columns+999998.avro')
  expect(String(both.files.get(lead!))).toContain('"double"')
  expect(both.files.get(last!)).toEqual(alone.files.get(last!))
})
