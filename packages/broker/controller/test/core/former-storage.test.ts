import { BrokerId } from '@gregor/base'
import { expect, test } from '@jest/globals'
import type { RegisterRequest } from '../../src/core/register-broker.ts'
import { CoreHarness } from '../support/core-harness.ts'

function restart(harness: CoreHarness, id: number, more: Partial<RegisterRequest>): void {
  harness.fence(id)
  harness.register(id, more)
  harness.beat(id)
}

const remembered = ({ image }: CoreHarness): number => image.formerReplicas.entries().length

test.each(['true', 'false'])(
  'single-replica partitions come back online when the volume returns (flush.before.ack=%s)',
  (flush) => {
    const harness = new CoreHarness()
    harness.up(1)
    const topics = Array.from({ length: 200 }, (_, index) => `topic-${index}`)
    for (const topic of topics) harness.createTopic(topic, [[1], [1]], { 'flush.before.ack': flush })
    const leaders = () => new Set(Array.from(harness.image.partitionsOf(BrokerId(1)), ({ leader }) => leader))
    for (const storageId of ['empty', 'another empty one']) {
      restart(harness, 1, { storageId })
      expect(leaders()).toEqual(new Set([-1]))
    }
    restart(harness, 1, { storageId: 'disk-1' })
    expect(leaders()).toEqual(new Set([1]))
    expect(remembered(harness)).toBe(0)
  }
)

test('if all brokers that host a partition start without their volumes, the partition has no leader until a volume with an in-sync replica comes back', () => {
  const harness = new CoreHarness()
  harness.up(1, 2, 3)
  harness.createTopic('orders', [[1, 2, 3]], { 'min.insync.replicas': '2' })
  for (const id of [3, 2, 1]) harness.fence(id)
  for (const id of [1, 2, 3]) restart(harness, id, { storageId: `empty-${id}` })
  restart(harness, 3, { storageId: 'disk-3' })
  expect(harness.partition('orders').leader).toBe(-1)
  restart(harness, 2, { storageId: 'disk-2' })
  expect(harness.partition('orders').leader).toBe(2)
})

test('a replica whose volume comes back is not elected leader if the partition has had another leader in the meantime', () => {
  const harness = new CoreHarness()
  harness.up(1, 2)
  harness.createTopic('orders', [[1, 2]], { 'min.insync.replicas': '2' })
  for (const id of [1, 2]) harness.fence(id)
  restart(harness, 1, { storageId: 'empty' })
  restart(harness, 2, {})
  harness.fence(2)
  restart(harness, 1, { storageId: 'disk-1' })
  expect(harness.partition('orders')).toMatchObject({ leader: -1, elr: [2] })
})
