import { expect, test } from '@jest/globals'
import { CompressionCodec } from '@gregor/protocol'
import { keptEndOf } from '../src/index.ts'
import { Leader } from './support/leader.ts'

const logged = (leader: Leader, text: string) => leader.logger.lines.filter((line) => line.includes(text))

test('the leader tells how much of what a group has seen is still in the log, without loading the group', async () => {
  const leader = new Leader()
  for (const count of [3, 3]) leader.produce(count)
  const worker = leader.worker()
  await worker.settle('accept', await worker.take())
  const seen = { ...leader.key, ...leader.states.of(leader.key), seenEndOffset: 6 }
  const keptEnd = () => keptEndOf(leader.manager.ports.replicas, seen)
  leader.log.changeLeader()
  expect(keptEnd()).toBe(6)
  leader.log.electUnclean(3)
  leader.produce(9)
  expect([keptEnd(), leader.report()]).toEqual([3, undefined])
  leader.log.loseLeadership()
  expect(keptEnd()).toBe(-1)
})

test.each([
  ['may have been reused', 2, 1],
  ['are all from its epoch', 4, 0]
])('a state from an older broker whose offsets %s', async (_, secondEpochAt, warnings) => {
  const leader = new Leader()
  leader.produce(secondEpochAt)
  leader.log.changeLeader()
  leader.produce(5 - secondEpochAt)
  leader.log.changeLeader()
  Object.assign(leader.states.of(leader.key), { leaderEpoch: 1, startOffset: 4 })
  expect(await leader.worker().take()).toBe('4')
  expect(logged(leader, 'comes from an older broker')).toHaveLength(warnings)
})

test.each(['read_committed', 'read_uncommitted'])(
  'a group that gets transactional records by default is reported until it chooses %s',
  async (level) => {
    const leader = new Leader()
    const worker = leader.worker()
    const reported = () => [logged(leader, 'no share.isolation.level').length, leader.report().needsIsolationLevel]
    leader.produce(1)
    expect([await worker.take(), ...reported()]).toEqual(['0', 0, false])
    for (const offset of ['1', '2']) {
      leader.produce(1, { producerId: 7, transactional: true })
      expect([await worker.take(), ...reported()]).toEqual([offset, 1, true])
    }
    leader.configure({ 'share.isolation.level': level })
    expect(reported()).toEqual([1, false])
  }
)

test('a group that chose read_uncommitted is not reported', async () => {
  const leader = new Leader({ configs: { 'share.isolation.level': 'read_uncommitted' } })
  leader.produce(1, { producerId: 7, transactional: true })
  expect(await leader.worker().take()).toBe('0')
  expect([logged(leader, 'no share.isolation.level'), leader.report().needsIsolationLevel]).toEqual([[], false])
})

test('a batch that is too large to search for time headers waits until the group ignores those headers', async () => {
  const configs = { 'errors.deadletterqueue.topic.name': 'dlq.jobs', 'errors.deadletterqueue.copy.record.enable': true }
  const leader = new Leader({ configs })
  leader.addTopic('dlq.jobs', { 'errors.deadletterqueue.group.enable': true })
  const delayed = { value: '.'.repeat(65 << 20), headers: { 'deliver-at': leader.time.wallMs() + 60_000 } }
  leader.produce(1)
  leader.produce([delayed], { compression: CompressionCodec.GZIP })
  const worker = leader.worker()
  expect([await worker.take(), await worker.take()]).toEqual(['0', ''])
  await worker.settle('release', '0')
  expect(await worker.take()).toBe('0#2')
  expect((await worker.answers())[0]?.holdUp).toContain('share.time.headers.enable=false')
  expect(leader.report().stall).toBe('large-batch')
  expect(leader.metric('gregor_share_stalled_partitions workers jobs large-batch')).toBe(1)
  expect(logged(leader, 'waits at a batch')).toHaveLength(1)

  leader.configure({ 'share.time.headers.enable': false })
  expect([await worker.take(), leader.report().stall]).toEqual(['1', undefined])
  await worker.settle('reject', '0')
  await leader.pass()
  expect([leader.letters.length, logged(leader, 'no copy of its message')]).toEqual([1, []])
  await worker.settle('reject', '1')
  await leader.pass()
  expect(logged(leader, 'no copy of its message')).toHaveLength(1)
})
