import type { BatchHeader } from '@gregor/protocol'
import type { Now } from './now.ts'
import { RecordRange } from './record-range.ts'
import { inspectBatch, type RecordTraits } from './record-traits.ts'
import type { ShareState } from './share-state.ts'

/** The maximum number of records admitted from one batch at a time. The rest of the batch is read again later. */
const RECORDS_MAX = 10_000

/** A placeholder for the keys of an unreadable batch. No real hash has this value. */
const UNKNOWN_KEY = -1

/** Whether any records with unknown keys are still in flight. Any later record could have one of those keys. */
export const waitsForUnknownKeys = ({ window }: ShareState): boolean => window.keys.oldest(UNKNOWN_KEY) !== undefined

/** Whether the next unread batch is too large to search for time headers. Its records might not be due yet. */
export const waitsAtLargeBatch = ({ largeBatch, position, rules }: ShareState): boolean =>
  largeBatch !== undefined &&
  position.offset <= largeBatch.lastOffset &&
  rules.batchBytesMax <= largeBatch.bytesMax &&
  rules.config['share.time.headers.enable']

/** Admits a batch's unread records into the window. Returns the number of bytes inspected. */
export function admitBatch(state: ShareState, records: Buffer, batch: BatchHeader, now: Now): number {
  const { config } = state.rules
  const keys = config['share.ordering'] === 'key'
  const times = config['share.time.headers.enable']
  const { traits, bytes } = inspectBatch(records, batch, {
    keys,
    times,
    fromOffset: state.position.offset,
    recordsMax: RECORDS_MAX,
    bytesMax: state.rules.batchBytesMax
  })
  const isUnreadable = typeof traits === 'string' && traits !== 'plain'
  if (isUnreadable && times) state.observer.uninspected(traits, batch.baseOffset)
  if (traits === 'too-large' && times)
    state.largeBatch = { lastOffset: batch.lastOffset, bytesMax: state.rules.batchBytesMax }
  else if (isUnreadable && keys) admitUnknownKeys(state, batch, now)
  else if (typeof traits === 'string') admitPlain(state, batch.lastOffset, now)
  else admitRecords(state, traits, batch, now)
  return bytes
}

function admitPlain(state: ShareState, upToOffset: number, now: Now): void {
  const { position, window } = state
  while (position.offset <= upToOffset) {
    const lastOffset = Math.min(upToOffset, position.lastAlike)
    const range = new RecordRange(position.offset, lastOffset, position.deliveryCount)
    if (!state.inheritLock(range, now)) window.move(range, 'available')
    position.advance(lastOffset + 1)
  }
}

/** If a record's key is unknown, the record is delivered on its own, after all earlier records. */
function admitUnknownKeys(state: ShareState, batch: BatchHeader, now: Now): void {
  const { position, window } = state
  if (!window.keys.isEmpty) return
  for (let left = RECORDS_MAX; left > 0 && position.offset <= batch.lastOffset; left--) {
    const traits = { offset: position.offset, key: UNKNOWN_KEY, deliverWallMs: undefined, expiresWallMs: undefined }
    admitRecord(state, traits, batch, now)
  }
}

function admitRecords(state: ShareState, records: readonly RecordTraits[], batch: BatchHeader, now: Now): void {
  const { position } = state
  const skipTo = (offset: number): void => {
    if (offset > position.offset) state.skip({ firstOffset: position.offset, lastOffset: offset - 1 })
  }
  for (const record of records) {
    skipTo(record.offset)
    if (record.offset === position.offset) admitRecord(state, record, batch, now)
  }
  if (records.length < RECORDS_MAX) skipTo(batch.lastOffset + 1)
}

function admitRecord(state: ShareState, traits: RecordTraits, batch: BatchHeader, now: Now): void {
  const { position, window } = state
  const { offset, key, deliverWallMs = 0, expiresWallMs } = traits
  const range = new RecordRange(offset, offset, position.deliveryCount)
  // A record that expires before it is due must stay expired even if the clock is set back.
  range.expiresWallMs = deliverWallMs > (expiresWallMs ?? Infinity) ? 0 : expiresWallMs
  position.advance(offset + 1)
  if (Number.isNaN(deliverWallMs) || Number.isNaN(expiresWallMs)) return state.giveUp(range, 'unreadable-time')
  if (key !== undefined) window.keys.add(range, key)
  if (state.inheritLock(range, now)) return
  const dueWallMs = Math.min(deliverWallMs, expiresWallMs ?? Infinity)
  if (dueWallMs <= now.wallMs) return window.offer(range)
  range.writtenWallMs = batch.maxTimestamp >= 0 ? batch.maxTimestamp : now.wallMs
  if (state.retention.isLost(range, dueWallMs, now.wallMs)) return state.giveUp(range, 'beyond-retention')
  window.move(range, 'scheduled')
  window.scheduled.add(range, dueWallMs)
}
