import { expect, jest, test } from '@jest/globals'
import { Leader } from './support/leader.ts'

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)

test('a fetch stops reading partitions once a batch does not fit, and later fetches deliver the rest', async () => {
  const leader = new Leader({ topics: { jobs: 100 } })
  const logs = [...leader.logs.values()]
  const worker = leader.worker()
  await worker.take()
  for (const log of logs) leader.produce([{ value: 'x'.repeat(600_000) }], { log })
  for (let fetch = 0; fetch < 100; fetch++) expect(await worker.take({ maxBytes: 1 << 20 })).toBe('0')
  expect(sum(logs.map(({ reads }) => reads))).toBe(199)
})

test('a fetch of released records that are far apart makes small reads', async () => {
  const leader = new Leader()
  for (let count = 0; count < 2000; count++) leader.produce([{ value: 'x'.repeat(5000) }])
  const worker = leader.worker()
  for (let fetch = 0; fetch < 4; fetch++) await worker.take()
  await worker.settle('accept', '1-699 701-1399 1401-1999')
  await worker.settle('release', '0 700 1400')
  await leader.pass()
  const read = jest.spyOn(leader.log, 'read')
  const [response] = await worker.answers()
  expect(response!.acquired!.map(({ firstOffset }) => firstOffset)).toEqual([0, 700, 1400])
  expect(read.mock.calls.map(([{ maxBytes }]) => maxBytes)).toEqual([65_536, 65_536, 65_536])
})
