import { describe, expect, test } from '@jest/globals'
import { BrokerId, LeaderEpoch, NO_BROKER, Offset, PartitionEpoch } from '@gregor/base'
import { PartitionState, type PartitionMetadata } from '../../src/core/partition-state.ts'

const [one, two] = [BrokerId(1), BrokerId(2)]

const metadata = (leader: BrokerId, leaderEpoch: number, partitionEpoch = leaderEpoch): PartitionMetadata => ({
  leader,
  leaderEpoch: LeaderEpoch(leaderEpoch),
  partitionEpoch: PartitionEpoch(partitionEpoch),
  replicas: [one, two],
  isr: [one, two]
})

function leading(epoch: number): PartitionState {
  const state = new PartitionState(one)
  state.becomeLeader(metadata(one, epoch), { logEndOffset: Offset(0), nowMs: 0 })
  return state
}

describe('the role of a replica', () => {
  test('follows the metadata', () => {
    const state = new PartitionState(one)
    expect(state.classify(metadata(two, 0))).toBe('become follower')
    expect(state.classify(metadata(one, 0))).toBe('become leader')
    expect(state.classify(metadata(NO_BROKER, 0))).toBe('become follower')
  })

  test('P1: ignores an older epoch', () => {
    expect(leading(5).classify(metadata(two, 4, 9))).toBe('unchanged')
  })

  test('stays the same on a leader if only the ISR changes within an epoch', () => {
    expect(leading(5).classify(metadata(one, 5, 6))).toBe('isr')
    expect(leading(5).classify(metadata(one, 5, 5))).toBe('unchanged')
  })

  test('a leader requires more in-sync replicas once the ISR change that it proposed has completed a reassignment', () => {
    const state = new PartitionState(one)
    const position = { logEndOffset: Offset(0), nowMs: 0 }
    const leader = state.becomeLeader({ ...metadata(one, 5), isr: [one], requiredReplicas: 1 }, position)
    const completed = metadata(one, 5, 6)
    // The response to the proposal updates the ISR before the metadata arrives.
    leader.isr.applyMetadata(completed, 0)
    expect(leader.neededInSync(2)).toBe(1)
    expect(state.classify(completed)).toBe('isr')
    leader.applyMetadata(completed, position)
    expect(leader.neededInSync(2)).toBe(2)
    expect(state.classify(completed)).toBe('unchanged')
  })

  test('a replica goes through the become-leader transition in each new epoch, even if it was already the leader', () => {
    expect(leading(5).classify(metadata(one, 6))).toBe('become leader')
    expect(leading(5).classify(metadata(NO_BROKER, 6))).toBe('become follower')
  })

  test('ignores ISR changes on a follower', () => {
    const state = new PartitionState(one)
    state.becomeFollower(metadata(two, 3))
    expect(state.classify(metadata(two, 3, 9))).toBe('unchanged')
    expect(state.leader).toBe(two)
  })

  test('an offline replica stays offline until the next epoch', () => {
    const state = leading(5)
    state.becomeOffline('the disk failed')
    expect(state.classify(metadata(one, 5, 9))).toBe('unchanged')
    expect(state.classify(metadata(one, 6))).toBe('become leader')
    expect(state.leader).toBe(NO_BROKER)
  })
})
