import { expect, test } from '@jest/globals'
import { Leader } from './support/leader.ts'

/** Returns the reason for an empty fetch. Kafka's clients must not get an error code. */
async function holdUpAt(leader: Leader): Promise<string | undefined> {
  const fetching = leader.worker('asking').answers()
  await leader.pass()
  await leader.pass(500)
  const [response] = await fetching
  expect([response?.fetchRefusal, response?.acquired]).toEqual([undefined, undefined])
  return response?.holdUp
}

test('reports the lock limit only if the limit is holding back a record', async () => {
  const leader = new Leader({ configs: { 'share.partition.max.record.locks': 100 } })
  leader.produce(100)
  await leader.worker().take()
  expect(await holdUpAt(leader)).toBeUndefined()
  leader.produce(1)
  expect(await holdUpAt(leader)).toContain('raise share.partition.max.record.locks')
})

test('reports the limit on waiting records only if the limit is holding back a record', async () => {
  const leader = new Leader({ settings: { 'group.share.partition.max.waiting.records': 1 } })
  const delayed = { headers: { 'deliver-at': leader.time.wallMs() + 60_000 } }
  leader.produce([delayed, delayed])
  expect(await holdUpAt(leader)).toBeUndefined()
  leader.produce(1)
  expect(await holdUpAt(leader)).toContain('raise group.share.partition.max.waiting.records')
})

test('reports that a released record is waiting for its state to be saved', async () => {
  const leader = new Leader()
  leader.produce(1)
  const worker = leader.worker()
  await worker.take()
  leader.states.isAway = true
  await worker.settle('release', '0')
  expect((await worker.answers())[0]?.holdUp).toContain("The leader cannot save the group's state")
})
