// Generated from src/schema/messages/share-update-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface ShareUpdateValue {
  readonly snapshotEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  /** tag 0 */
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
  /** tag 10000 */
  readonly logEpochs: readonly LogEpoch[]
  /** tag 10001 */
  readonly notes: readonly RecordNote[]
}

export interface ShareUpdateValueInput {
  readonly snapshotEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount?: number | undefined
  readonly stateBatches: readonly StateBatchInput[]
  readonly logEpochs?: readonly LogEpochInput[] | undefined
  readonly notes?: readonly RecordNoteInput[] | undefined
}

export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

export type StateBatchInput = StateBatch

export interface LogEpoch {
  readonly epoch: number
  readonly startOffset: number
}

export type LogEpochInput = LogEpoch

export interface RecordNote {
  readonly offset: number
  readonly revision: number
  readonly failedAttempt: number
  readonly errorText: string
  readonly cause: string
  readonly undeliveredAttempt: number
}

export type RecordNoteInput = RecordNote

export function decodeShareUpdateValue(reader: Reader, version: number): ShareUpdateValue {
  checkVersion('ShareUpdateValue', version, 0, 0)
  const snapshotEpoch = reader.int32()
  const leaderEpoch = reader.int32()
  const startOffset = reader.int64()
  let deliveryCompleteCount: number = -1
  const stateBatches: StateBatch[] = []
  for (let left = reader.compactArrayCount(20); left > 0; left--) stateBatches.push(decodeStateBatch(reader, version))
  let logEpochs: LogEpoch[] = []
  let notes: RecordNote[] = []
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 0: {
        deliveryCompleteCount = reader.int32()
        reader.finishTaggedField(end)
        break
      }
      case 10000: {
        logEpochs = []
        for (let left = reader.compactArrayCount(13); left > 0; left--) logEpochs.push(decodeLogEpoch(reader, version))
        reader.finishTaggedField(end)
        break
      }
      case 10001: {
        notes = []
        for (let left = reader.compactArrayCount(23); left > 0; left--) notes.push(decodeRecordNote(reader, version))
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches, logEpochs, notes }
}

export function encodeShareUpdateValue(writer: Writer, message: ShareUpdateValueInput, version: number): void {
  checkVersion('ShareUpdateValue', version, 0, 0)
  const snapshotEpoch = message.snapshotEpoch
  writer.int32(snapshotEpoch)
  const leaderEpoch = message.leaderEpoch
  writer.int32(leaderEpoch)
  const startOffset = message.startOffset
  writer.int64(startOffset)
  const deliveryCompleteCount = message.deliveryCompleteCount ?? -1
  const stateBatches = message.stateBatches
  writer.compactArrayCount(stateBatches.length)
  for (const element of stateBatches) encodeStateBatch(writer, element, version)
  const logEpochs = message.logEpochs ?? []
  const notes = message.notes ?? []
  {
    const hasDeliveryCompleteCount = deliveryCompleteCount !== -1
    const hasLogEpochs = logEpochs.length !== 0
    const hasNotes = notes.length !== 0
    writer.uvarint((hasDeliveryCompleteCount ? 1 : 0) + (hasLogEpochs ? 1 : 0) + (hasNotes ? 1 : 0))
    if (hasDeliveryCompleteCount) {
      const start = writer.beginTaggedField(0)
      writer.int32(deliveryCompleteCount)
      writer.finishTaggedField(start)
    }
    if (hasLogEpochs) {
      const start = writer.beginTaggedField(10000)
      writer.compactArrayCount(logEpochs.length)
      for (const element of logEpochs) encodeLogEpoch(writer, element, version)
      writer.finishTaggedField(start)
    }
    if (hasNotes) {
      const start = writer.beginTaggedField(10001)
      writer.compactArrayCount(notes.length)
      for (const element of notes) encodeRecordNote(writer, element, version)
      writer.finishTaggedField(start)
    }
  }
}

export function decodeStateBatch(reader: Reader, _version: number): StateBatch {
  const firstOffset = reader.int64()
  const lastOffset = reader.int64()
  const deliveryState = reader.int8()
  const deliveryCount = reader.int16()
  reader.skipTaggedFields()
  return { firstOffset, lastOffset, deliveryState, deliveryCount }
}

export function encodeStateBatch(writer: Writer, message: StateBatchInput, _version: number): void {
  const firstOffset = message.firstOffset
  writer.int64(firstOffset)
  const lastOffset = message.lastOffset
  writer.int64(lastOffset)
  const deliveryState = message.deliveryState
  writer.int8(deliveryState)
  const deliveryCount = message.deliveryCount
  writer.int16(deliveryCount)
  writer.uvarint(0)
}

export function decodeLogEpoch(reader: Reader, _version: number): LogEpoch {
  const epoch = reader.int32()
  const startOffset = reader.int64()
  reader.skipTaggedFields()
  return { epoch, startOffset }
}

export function encodeLogEpoch(writer: Writer, message: LogEpochInput, _version: number): void {
  const epoch = message.epoch
  writer.int32(epoch)
  const startOffset = message.startOffset
  writer.int64(startOffset)
  writer.uvarint(0)
}

export function decodeRecordNote(reader: Reader, _version: number): RecordNote {
  const offset = reader.int64()
  const revision = reader.int64()
  const failedAttempt = reader.int16()
  const errorText = reader.compactString()
  const cause = reader.compactString()
  const undeliveredAttempt = reader.int16()
  reader.skipTaggedFields()
  return { offset, revision, failedAttempt, errorText, cause, undeliveredAttempt }
}

export function encodeRecordNote(writer: Writer, message: RecordNoteInput, _version: number): void {
  const offset = message.offset
  writer.int64(offset)
  const revision = message.revision
  writer.int64(revision)
  const failedAttempt = message.failedAttempt
  writer.int16(failedAttempt)
  const errorText = message.errorText
  writer.compactString(errorText)
  const cause = message.cause
  writer.compactString(cause)
  const undeliveredAttempt = message.undeliveredAttempt
  writer.int16(undeliveredAttempt)
  writer.uvarint(0)
}

export const ShareUpdateValueVersions = { min: 0, max: 0 } as const
