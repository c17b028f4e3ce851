import { expect, test } from '@jest/globals'
import { type BatchBuilder, type NewRecord, recordsOf } from '@gregor/protocol'
import { PartitionQueues } from '../../src/producer/partition-queues.ts'

const record = (value: string | Buffer): NewRecord => ({
  key: null,
  value: Buffer.from(value),
  headers: [],
  timestamp: 0
})

/** Writes that end when the test says. */
function heldWrites({ batchBytesMax = 1000, inFlightMax = 2 } = {}) {
  const under: { partition: number; values: string[]; end: (error?: Error) => void }[] = []
  const write = (partition: number, batch: BatchBuilder): Promise<void> =>
    new Promise((resolve, reject) => {
      const records = [...recordsOf(batch.build(), { decompressedBytesMax: batch.bytes })]
      const values = records.map(({ value }) => value!.toString())
      under.push({ partition, values, end: (error) => (error === undefined ? resolve() : reject(error)) })
    })
  const queues = new PartitionQueues({ write, batchBytesMax, inFlightMax })
  return { queues, under }
}

const turn = () => new Promise<void>((resolve) => setImmediate(resolve))

test('what comes while a batch of the partition is under way goes together', async () => {
  const { queues, under } = heldWrites()
  queues.add(0, record('a'))
  queues.add(1, record('x'))
  await queues.room()
  for (const value of ['b', 'c']) {
    queues.add(0, record(value))
    await queues.room()
  }
  const ended = queues.end()
  expect(under.map(({ partition, values }) => [partition, values])).toEqual([
    [0, ['a']],
    [1, ['x']]
  ])
  under[0]!.end()
  await turn()
  expect(under[2]).toMatchObject({ partition: 0, values: ['b', 'c'] })
  under[1]!.end()
  under[2]!.end()
  await ended
})

test('full batches follow each other at once, up to a limit; the last one waits for them', async () => {
  const { queues, under } = heldWrites({ batchBytesMax: 1000, inFlightMax: 2 })
  const letters = ['a', 'b', 'c', 'd']
  for (const letter of letters) queues.add(0, record(letter.repeat(600)))
  const ended = queues.end()
  const sent = () => under.map(({ values }) => values.map((value) => value[0]))
  expect(sent()).toEqual([['a'], ['b']])
  under[0]!.end()
  await turn()
  expect(sent()).toEqual([['a'], ['b'], ['c']])
  under[1]!.end()
  await turn()
  expect(sent()).toHaveLength(3)
  under[2]!.end()
  await turn()
  expect(sent()).toEqual([['a'], ['b'], ['c'], ['d']])
  under[3]!.end()
  await ended
})

test('a failure ends all, when what is under way is known', async () => {
  const { queues, under } = heldWrites()
  queues.add(0, record('a'))
  queues.add(1, record('b'))
  await queues.room()
  queues.add(0, record('never'))
  const ended = queues.end()
  let told = false
  ended.catch(() => {
    told = true
  })
  under[0]!.end(new Error('refused'))
  await turn()
  expect(told).toBe(false)
  under[1]!.end()
  await expect(ended).rejects.toThrow('refused')
  expect(under).toHaveLength(2)
})
