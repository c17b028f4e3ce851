import type { Mutant } from './mutant.ts'

const mutants: readonly Mutant[] = [
  {
    name: 'share-accept-confirmed-before-saved',
    in: 'acknowledge',
    find: 'onlyRenews ? Promise.resolve(undefined) : this.persister.saved(state)',
    replace: 'Promise.resolve(undefined)',
    breaks: 'An acknowledgement is confirmed before the share coordinator has saved it.',
    violates: ['Q2', 'Q4', 'Q9']
  },
  {
    name: 'share-released-taken-for-done',
    in: 'isSettled',
    find: 'deliveryState !== DeliveryState.available',
    replace: 'deliveryState >= DeliveryState.available',
    breaks: 'A new leader skips the records that were released under the previous leader.',
    violates: ['Q1']
  },
  {
    name: 'share-count-not-saved',
    in: 'release',
    find: 'DeliveryState.available, range.deliveryCount',
    replace: 'DeliveryState.available, 0',
    breaks: "A new leader resets a record's delivery count.",
    violates: ['Q3', 'Q4']
  },
  {
    name: 'share-anybody-acknowledges',
    in: 'check',
    find: 'held.firstOffset > offset || !mayAcknowledge(memberId, held.lock)',
    replace: 'held.firstOffset > offset',
    breaks: 'A worker can acknowledge a record that another worker holds.',
    violates: ['Q2', 'Q5']
  },
  {
    name: 'share-renewal-without-effect',
    in: 'apply',
    find: '{ ...range.lock, endMs: this.#endOfLock(now) }',
    replace: '{ ...range.lock }',
    breaks: 'A lock renewal is confirmed, but the lock is not extended.',
    violates: ['Q5']
  },
  {
    name: 'share-key-goes-on-after-release',
    in: 'saved',
    find: "next === 'end-turn' || next === 'dead-letter'",
    replace: "next !== 'offer'",
    breaks: 'A released record is overtaken by the next record with the same key.',
    violates: ['Q6']
  },
  {
    name: 'share-expiry-ignored-at-retry',
    in: 'acquire',
    find: '(candidate.expiresWallMs ?? Infinity) <= lock.sinceWallMs',
    replace: 'candidate.deliveryCount === 0 && (candidate.expiresWallMs ?? Infinity) <= lock.sinceWallMs',
    breaks: 'A record is redelivered even though it expired after its first delivery.',
    violates: ['Q7']
  },
  {
    name: 'share-aborted-first-batch-delivered',
    in: 'isAborted',
    find: 'one.firstOffset <= baseOffset',
    replace: 'one.firstOffset < baseOffset',
    breaks: 'A group with read_committed gets the first batch of an aborted transaction.',
    violates: ['Q8']
  },
  {
    name: 'share-dead-letter-left-to-nobody',
    in: 'giveUp',
    find: 'DeliveryState.archiving, range.deliveryCount',
    replace: 'DeliveryState.archived, range.deliveryCount',
    breaks:
      'A record is marked as archived before it has been written to the dead-letter topic, so the next leader never writes the record to that topic.',
    violates: ['Q1', 'Q9']
  },
  {
    name: 'share-key-stays-blocked',
    in: 'endTurn',
    find: "next?.state === 'blocked'",
    replace: "next?.state === 'blocked' && range.deliveryCount < 2",
    breaks: 'If a record takes more than one delivery attempt, the next record with the same key waits forever.',
    violates: ['Q10']
  },
  {
    name: 'share-reset-only-forwards',
    in: 'initialize',
    find: 'leaderEpoch: -1, startOffset,',
    replace: 'leaderEpoch: -1, startOffset: Math.max(startOffset, state?.startOffset ?? -1),',
    breaks: 'A reset to an earlier offset is confirmed, but the records are not delivered again.',
    violates: ['Q1']
  },
  {
    name: 'share-old-leader-not-fenced',
    in: 'checkChange',
    find: 'change.leaderEpoch < state.leaderEpoch',
    replace: 'change.leaderEpoch < 0',
    breaks: 'The share coordinator saves acknowledgements that come from a leader that has been replaced.',
    violates: ['Q2', 'Q4'],
    outside: {
      suite: 'packages/broker/coordinator/test/share-state/calls.test.ts',
      why: 'This requires a deposed leader to reach the share coordinator before learning of the new leader. The worker that sent the acknowledgement must also still be waiting for the response.'
    }
  },
  {
    name: 'share-reset-unnoticed',
    in: 'confirm',
    find: 'summary.stateEpoch === this.#stateEpoch && summary.leaderEpoch === leaderEpoch',
    replace: 'summary.leaderEpoch <= leaderEpoch',
    breaks: "If a leader has no state to save, it never learns that the group's offsets were reset.",
    violates: ['Q10'],
    outside: {
      suite: 'packages/broker/share/test/saved-state.test.ts',
      why: 'The bug is visible only if no record arrives after the reset, because otherwise the next acknowledgement would also notify the leader.'
    }
  }
]

export const shareGroupMutants: readonly Mutant[] = mutants.map((mutant) => ({ ...mutant, queues: true }))
