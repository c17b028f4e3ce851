import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { Instances, INSTANCES_MAX } from '../../src/v2/instances.ts'

const minute = 60_000

function table() {
  const time = new ManualTime()
  const instances = new Instances(time)
  const closed: object[] = []
  const add = (key: string) => instances.add(key, () => ({ close: async (how) => void closed.push({ key, ...how }) }))
  return { time, instances, closed, add }
}

test('an idle instance is closed without a commit five minutes after its last call', async () => {
  const { time, instances, closed, add } = table()
  add('a')
  time.advance(4 * minute)
  await instances.use('a', async () => time.advance(10 * minute))
  time.advance(5 * minute - 1)
  expect(closed).toEqual([])
  time.advance(1)
  expect(closed).toEqual([{ key: 'a', confirmed: false }])
  expect(instances.has('a')).toBe(false)
})

test("a deleted instance's timer cannot close a new instance that has the same name", async () => {
  const { time, instances, add } = table()
  add('a')
  await instances.use('a', () => instances.delete('a'))
  expect(time.timerCount).toBe(0)
})

test('limits the number of instances and closes them all on shutdown', async () => {
  const { instances, closed, add } = table()
  for (let count = 0; count < INSTANCES_MAX; count++) add(String(count))
  expect(() => add('more')).toThrow('Delete unused instances')
  await instances.close()
  expect(closed).toHaveLength(INSTANCES_MAX)
})
