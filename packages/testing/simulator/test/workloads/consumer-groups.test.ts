import { describe, expect, test } from '@jest/globals'
import { ConsumerGroupHistory } from '../../src/workloads/consumer-groups/consumer-group-history.ts'
import type { Holder } from '../../src/workloads/consumer-groups/owners.ts'
import { breaks } from './batches.ts'

const topics = [{ name: 'orders', partitions: 3, replicationFactor: 3, minInsyncReplicas: 2 }]
const newHistory = (): ConsumerGroupHistory => new ConsumerGroupHistory('g', { topics })
const NODE = 1
const OTHER_NODE = 2

/** A member whose session is valid until 1,000 ms. */
const member = (name: string, owned: readonly string[] = []): Holder => {
  return { name, owned: new Set(owned), lease: { nodeId: NODE, untilMs: 1_000 } }
}

const assign = (
  history: ConsumerGroupHistory,
  name: string,
  options: { readonly epoch: number; readonly nowMs?: number; readonly nodeId?: number }
): void => {
  const { nowMs = 0, nodeId = NODE } = options
  history.owners.assigned(member(name), { owner: name, partitions: ['orders-0'], nodeId, nowMs, epoch: options.epoch })
}

describe('member epochs (C1)', () => {
  test("a joining member's epoch is never lower than earlier epochs, and is strictly higher if the member is new", () => {
    const history = newHistory()
    history.joined('a', { epoch: 4, before: 0, isNew: true })
    expect(() => history.joined('b', { epoch: 4, before: history.highestEpoch, isNew: false })).not.toThrow()
    expect(() => history.joined('b', { epoch: 4, before: history.highestEpoch, isNew: true })).toThrow(
      expect.objectContaining(breaks('C1'))
    )
    expect(() => history.joined('a', { epoch: 3, before: history.highestEpoch, isNew: false })).toThrow(
      expect.objectContaining(breaks('C1'))
    )
  })
})

describe('partition ownership (C2)', () => {
  test('rejects a partition with two owners in one epoch', () => {
    const history = newHistory()
    assign(history, 'a', { epoch: 4 })
    expect(() => assign(history, 'a', { epoch: 4 })).not.toThrow()
    expect(() => assign(history, 'b', { epoch: 4 })).toThrow(expect.objectContaining(breaks('C2')))
  })

  test('rejects the reassignment of a partition that a live member still owns', () => {
    const history = newHistory()
    history.owners.holders.add(member('a', ['orders-0']))
    expect(() => assign(history, 'b', { epoch: 5 })).toThrow(expect.objectContaining(breaks('C2')))
  })

  test('a partition may be reassigned once its owner has released it or could have timed out', () => {
    const history = newHistory()
    history.owners.holders.add(member('a', ['orders-1']))
    expect(() => assign(history, 'b', { epoch: 5 })).not.toThrow()
    history.owners.holders.add(member('c', ['orders-0']))
    expect(() => assign(history, 'b', { epoch: 6, nowMs: 1_000 })).not.toThrow()
    expect(() => assign(history, 'b', { epoch: 7, nodeId: OTHER_NODE })).not.toThrow()
  })
})
