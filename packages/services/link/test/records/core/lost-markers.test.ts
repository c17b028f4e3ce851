import { expect, test } from '@jest/globals'
import { BATCH, batchesOf, buildRecordBatch, isAbortMarker, isControl } from '@gregor/protocol'
import type { ActiveProducer } from '@gregor/replication'
import { withAbortMarkers } from '../../../src/records/core/lost-markers.ts'

const record = { key: null, value: null, timestamp: 1 }
const data = (baseOffset: number, leaderEpoch = 3) => buildRecordBatch({ baseOffset, leaderEpoch, records: [record] })
const marker = (baseOffset: number, producerId: number, records: (typeof record)[]) =>
  buildRecordBatch({ baseOffset, leaderEpoch: 3, producerId, transactional: true, control: true, records })

function completed(batches: readonly Buffer[], ...producerIds: number[]): string[] {
  const open = producerIds.map((producerId) => ({
    producerId,
    producerEpoch: 0,
    coordinatorEpoch: -1,
    lastTimestampMs: 1
  }))
  const bytes = withAbortMarkers(Buffer.concat(batches), 10, open as ActiveProducer[])
  return Array.from(batchesOf(bytes), ({ baseOffset, attributes, position, producerId, leaderEpoch }) => {
    const isAbort = isControl(attributes) && isAbortMarker(bytes, position)
    return isAbort ? `${baseOffset} aborts ${producerId} in epoch ${leaderEpoch}` : String(baseOffset)
  })
}

test('puts the markers into the first gaps, in the epoch of the batch that follows', () => {
  const expected = ['10', '11 aborts 7 in epoch 3', '12', '13 aborts 8 in epoch 4', '20']
  expect(completed([data(10), data(12), data(20, 4)], 7, 8)).toEqual(expected)
})

test('leaves a transaction to its own marker if that comes first', () => {
  const commit = { ...record, key: Buffer.from([0, 0, 0, 1]) as never }
  expect(completed([marker(10, 7, [commit]), data(15)], 7)).toEqual(['10', '15'])
})

test('replaces a marker that compaction has emptied', () => {
  const emptied = marker(10, 7, [record])
  emptied.writeInt32BE(0, BATCH.COUNT)
  expect(completed([emptied, data(11)], 7)).toEqual(['10 aborts 7 in epoch 3', '11'])
})
