import { Offset, TimestampMs } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { OffsetWaits } from '../../src/core/offset-waits.ts'
import { AppendWait, DelayedProduce } from '../../src/requests/append.ts'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

const outcome = {
  errorCode: 0,
  errorMessage: undefined,
  baseOffset: Offset(0),
  lastOffset: Offset(0),
  logAppendTimeMs: TimestampMs(-1),
  logStartOffset: Offset(0),
  leaderHint: undefined
}

const ends = { reached: () => outcome, lost: () => outcome, expired: () => outcome }

/** Creates a request with one batch that ends at `offset`. Only the request's callback references the records. */
function request(queue: OffsetWaits, offset: number, answered: number[]): WeakRef<Buffer> {
  const records = Buffer.alloc(1000)
  const produce = new DelayedProduce(1, () => answered.push(records.length))
  produce.wait(queue, Offset(offset), new AppendWait({ produce, index: 0, queue, ends, isFromClient: true }))
  produce.seal()
  return new WeakRef(records)
}

test('a completed request does not retain its records, even if the queue still references it', async () => {
  const queue = new OffsetWaits()
  const answered: number[] = []
  const first = request(queue, 1, answered)
  request(queue, 2, answered)
  queue.advance(Offset(1))
  expect(answered).toEqual([1000])
  await new Promise((resolve) => setImmediate(resolve))
  collect()
  expect([first.deref() === undefined, queue.size]).toEqual([true, 1])
})
