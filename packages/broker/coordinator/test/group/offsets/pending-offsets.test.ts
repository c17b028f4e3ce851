import { expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import * as fc from 'fast-check'
import { PendingOffsets } from '../../../src/group/offsets/pending-offsets.ts'
import type { OffsetKey } from '../../../src/group/records.ts'
import { UndoLog } from '../../../src/runtime/undo-log.ts'

function recordOf(key: OffsetKey, offset: number) {
  const times = { commitTimestampMs: 0, expireTimestampMs: -1 }
  return {
    type: 'offset',
    key,
    value: { offset, leaderEpoch: -1, metadata: '', topicId: ZERO_TOPIC_ID, ...times }
  } as const
}

function create() {
  const undoLog = new UndoLog()
  undoLog.startRecording()
  return { undoLog, pending: new PendingOffsets(undoLog) }
}

const groups = ['g', 'g 1']
const keys = groups.flatMap((group) => [0, 1].map((partition) => ({ group, topic: 't', partition })))
const anyStep = fc.record({
  kind: fc.constantFrom('add', 'add', 'add', 'commit', 'abort', 'drop', 'replicate', 'roll back'),
  producerId: fc.nat(2),
  key: fc.constantFrom(...keys)
})

/** The pending offsets as a plain list in log order. Later entries have greater offsets. */
type Model = readonly { readonly producerId: number; readonly key: OffsetKey; readonly offset: number }[]

function expectState(pending: PendingOffsets, latest: Model, replicated: Model): void {
  const pendingKeys = new Set(latest.map(({ key }) => key))
  const undecidedKeys = new Set([...latest, ...replicated].map(({ key }) => key))
  const groupsOf = (set: Set<OffsetKey>) => new Set(Array.from(set, ({ group }) => group))
  expect([
    new Set(keys.filter((key) => pending.has(key))),
    new Set(groups.flatMap((group) => pending.keysOf(group))),
    new Set(pending.groupIds()),
    new Set(keys.filter((key) => pending.isUndecided(key))),
    new Set(groups.filter((group) => pending.isAnyUndecided(group)))
  ]).toEqual([pendingKeys, pendingKeys, groupsOf(pendingKeys), undecidedKeys, groupsOf(undecidedKeys)])
}

test('agrees with a plain list for any sequence of transactions, deletions and rollbacks', () => {
  const property = fc.property(fc.array(anyStep, { minLength: 30 }), (steps) => {
    const { undoLog, pending } = create()
    let model: Model = []
    let replicated = { model, position: 0 }
    for (const [offset, { kind, producerId, key }] of steps.entries()) {
      if (kind === 'add') {
        pending.add(producerId, recordOf(key, offset))
        model = [...model, { producerId, key, offset }]
      } else if (kind === 'commit') {
        const own = new Map(
          model.filter((entry) => entry.producerId === producerId).map((entry) => [entry.key, entry.offset])
        )
        expect(new Map(pending.takeCommitted(producerId).map((record) => [record.key, record.value!.offset]))).toEqual(
          own
        )
        model = model.filter((entry) => entry.offset > (own.get(entry.key) ?? -1))
      } else if (kind === 'abort') {
        pending.discard(producerId)
        model = model.filter((entry) => entry.producerId !== producerId)
      } else if (kind === 'drop') {
        pending.drop(key)
        model = model.filter((entry) => entry.key !== key)
      } else if (kind === 'replicate') {
        undoLog.commit(undoLog.position)
        replicated = { model, position: undoLog.position }
      } else {
        undoLog.rollback(replicated.position)
        model = replicated.model
      }
      expectState(pending, model, replicated.model)
    }
  })
  fc.assert(property)
})

test('a transaction with 10,000 offsets supersedes an older one for the same partitions', () => {
  const { pending } = create()
  const records = Array.from({ length: 10_000 }, (_, partition) => recordOf({ group: 'g', topic: 't', partition }, 1))
  for (const producerId of [1, 2]) for (const record of records) pending.add(producerId, record)
  expect(pending.takeCommitted(2)).toEqual(records)
  expect([pending.takeCommitted(1), pending.hasAny('g')]).toEqual([[], false])
})
