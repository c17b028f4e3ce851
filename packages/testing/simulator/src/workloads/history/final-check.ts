import { Violation } from '../../types.ts'
import type { PartitionHistory, ServedBatch } from './partition-history.ts'
import { describeSend, type Send } from './sends.ts'

export interface FinalRange {
  readonly start: number
  readonly end: number
}

/**
 * Runs the final checks on a partition. The caller must first pass the whole partition to `take`, which compares the
 * contents with all client responses.
 */
export function checkFinal(history: PartitionHistory, range: FinalRange): void {
  const { most, done } = history.deletions
  if (range.start < done || range.start > most) {
    const reported = `deleted at least up to ${done} and at most up to ${most}`
    throw new Violation('P15', `${history.name} starts at ${range.start} at the end of the run; it was ${reported}`)
  }
  checkNothingLost(history, range)
  const batches = [...batchesOf(history, range)]
  checkSequences(history, batches, range)
  checkOrder(history, batches)
  history.claims.check((send) => epochOf(history, send))
}

/** P3: every record acknowledged with acks=all is present. P13: every record that was ever read is present. */
function checkNothingLost(history: PartitionHistory, { start, end }: FinalRange): void {
  for (const send of history.sends) {
    const { kind, ackedAt, places } = send
    if (ackedAt !== undefined && ackedAt + send.recordCount <= start) continue
    if (kind !== 'one' && ackedAt !== undefined && !isAt(history, ackedAt, { send, end })) {
      throw new Violation('P3', `${history.name} ends at ${end} without ${describeSend(send)}`)
    }
    const gone = places.find((place) => !isAt(history, place, { send, end }))
    if (gone === undefined) continue
    throw new Violation(
      'P13',
      `${history.name} ends at ${end} and has lost ${describeSend(send)}, which had been read at offset ${gone}`
    )
  }
}

function isAt(history: PartitionHistory, offset: number, { send, end }: { send: Send; end: number }): boolean {
  return offset + send.recordCount <= end && history.served(offset)?.send === send
}

function* batchesOf(history: PartitionHistory, { start, end }: FinalRange): Generator<ServedBatch> {
  let offset = start < end ? history.baseOf(start) : end
  while (offset < end) {
    const batch = history.served(offset)
    if (batch === undefined)
      throw new Violation('P13', `${history.name} has no record at offset ${offset}, although it ends at ${end}`)
    yield batch
    offset = batch.header.lastOffset + 1
  }
}

/**
 * T1: for each producer id and epoch, the sequence numbers start at 0 and have no gaps. T2: a producer id's epoch never
 * decreases. Sequence numbers may start above 0 if an earlier batch was never acknowledged, because a restarted leader
 * accepts any sequence number from an unknown producer (KIP-360). They may also start above 0 if earlier batches were
 * deleted.
 */
function checkSequences(history: PartitionHistory, batches: readonly ServedBatch[], { start }: FinalRange): void {
  const last = new Map<number, { readonly epoch: number; readonly next: number }>()
  for (const { header, send } of batches) {
    const { producerId, producerEpoch, baseSequence, count } = header
    if (producerId < 0) continue
    const before = last.get(producerId)
    const where = `${history.name} at offset ${header.baseOffset}, ${describeSend(send)}`
    if (before !== undefined && before.epoch > producerEpoch) {
      throw new Violation('T2', `${where}: epoch ${producerEpoch} of producer ${producerId} after ${before.epoch}`)
    }
    const mayStartLater =
      (start > 0 && before === undefined) || (before?.epoch !== producerEpoch && hasUnanswered(history, send))
    const expected = before?.epoch === producerEpoch ? before.next : mayStartLater ? baseSequence : 0
    if (baseSequence !== expected) {
      throw new Violation('T1', `${where}: sequence ${baseSequence} of producer ${producerId}, not ${expected}`)
    }
    last.set(producerId, { epoch: producerEpoch, next: baseSequence + count })
  }
}

function hasUnanswered(history: PartitionHistory, { producer, number }: Send): boolean {
  return history.sends.some(
    (other) => other.producer === producer && other.number < number && other.ackedAt === undefined
  )
}

/**
 * T1: an idempotent producer's batches appear in the order in which they were created. The exception is an abandoned
 * batch, which may still be in flight when the producer switches to a new id. A new id does not fence the old id.
 */
function checkOrder(history: PartitionHistory, batches: readonly ServedBatch[]): void {
  const last = new Map<string, number>()
  for (const { send, header } of batches) {
    if (send.kind !== 'idempotent') continue
    const before = last.get(send.producer)
    if (before !== undefined && before >= send.number) {
      if (send.ackedAt === undefined) continue
      const where = `${history.name} at offset ${header.baseOffset}`
      throw new Violation('T1', `${where}: ${describeSend(send)} comes after its batch ${before}`)
    }
    last.set(send.producer, send.number)
  }
}

function epochOf(history: PartitionHistory, send: Send): number | undefined {
  return send.ackedAt === undefined ? undefined : history.served(send.ackedAt)?.header.leaderEpoch
}
