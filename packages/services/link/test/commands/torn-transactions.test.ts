import { expect, test } from '@jest/globals'
import { buildEndTransactionBatch, buildRecordBatch, ControlRecordType } from '@gregor/protocol'
import { committedIn, partCollector, type TransactionPart } from '../../src/commands/torn-transactions.ts'

/** Builds a log of producer 7 from text such as `data 0 10, commit 0 12`, which gives each batch's epoch and time. */
function logOf(text: string): Buffer {
  const batches = text.split(', ').map((entry, offset) => {
    const [kind, epoch, time] = entry.split(' ')
    const [producer, timestamp] = [{ producerId: 7, producerEpoch: Number(epoch) }, Number(time)]
    const type = kind === 'commit' ? ControlRecordType.COMMIT : ControlRecordType.ABORT
    const batch =
      kind === 'data'
        ? buildRecordBatch({ ...producer, transactional: true, records: [{ key: null, value: null, timestamp }] })
        : buildEndTransactionBatch({ ...producer, type, coordinatorEpoch: 0, timestamp })
    batch.writeBigInt64BE(BigInt(offset))
    return batch
  })
  return Buffer.concat(batches)
}

test.each([
  ['was written to the other partition later', 'data 0 10', 'data 0 11, commit 0 12', true],
  ['was written to the other partition first', 'data 0 1, commit 0 3, data 0 10', 'data 0 9, commit 0 12', true],
  ['was aborted', 'data 0 10', 'data 0 11, abort 0 12, data 0 13, commit 0 14', false],
  ['is open everywhere', 'data 0 10', 'data 0 1, commit 0 3, data 0 11', false],
  ['began before the previous markers arrived', 'data 0 1, commit 0 11, data 0 10', 'data 0 2, commit 0 12', false],
  ['has its own epoch and timestamps from the future', 'data 4 900', 'data 4 900, commit 5 12', true],
  ['follows a transaction with its own epoch', 'data 5 10', 'data 4 20, commit 5 21', false]
])('determines the outcome of a transaction that %s', (_, open, other, isTorn) => {
  const parts: TransactionPart[] = []
  partCollector('other-0', new Set([7]), Infinity, parts)(logOf(other))
  partCollector('open-0', new Set([7]), Infinity, parts)(logOf(open))
  expect(committedIn(parts.at(-1)!, parts)).toEqual(isTorn ? ['other-0'] : [])
})
