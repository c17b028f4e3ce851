// Generated from src/schema/messages/streams-group-metadata-value.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupMetadataValue {
  readonly epoch: number
  readonly metadataHash: number
  /** tag 0 */
  readonly validatedTopologyEpoch: number
  /** tag 1 */
  readonly lastAssignmentConfigs: readonly LastAssignmentConfig[] | null
}

export interface StreamsGroupMetadataValueInput {
  readonly epoch: number
  readonly metadataHash: number
  readonly validatedTopologyEpoch?: number | undefined
  readonly lastAssignmentConfigs?: readonly LastAssignmentConfigInput[] | null | undefined
}

export interface LastAssignmentConfig {
  readonly key: string
  readonly value: string
}

export type LastAssignmentConfigInput = LastAssignmentConfig

export function decodeStreamsGroupMetadataValue(reader: Reader, version: number): StreamsGroupMetadataValue {
  checkVersion('StreamsGroupMetadataValue', version, 0, 0)
  const epoch = reader.int32()
  const metadataHash = reader.int64()
  let validatedTopologyEpoch: number = -1
  let lastAssignmentConfigs: LastAssignmentConfig[] | null = null
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    switch (tag) {
      case 0: {
        validatedTopologyEpoch = reader.int32()
        reader.finishTaggedField(end)
        break
      }
      case 1: {
        {
          const count = reader.compactNullableArrayCount(3)
          if (count < 0) lastAssignmentConfigs = null
          else {
            lastAssignmentConfigs = []
            for (let left = count; left > 0; left--) lastAssignmentConfigs.push(decodeLastAssignmentConfig(reader, version))
          }
        }
        reader.finishTaggedField(end)
        break
      }
      default:
        reader.skipTaggedField(end)
    }
  }
  return { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs }
}

export function encodeStreamsGroupMetadataValue(writer: Writer, message: StreamsGroupMetadataValueInput, version: number): void {
  checkVersion('StreamsGroupMetadataValue', version, 0, 0)
  const epoch = message.epoch
  writer.int32(epoch)
  const metadataHash = message.metadataHash
  writer.int64(metadataHash)
  const validatedTopologyEpoch = message.validatedTopologyEpoch ?? -1
  const lastAssignmentConfigs = message.lastAssignmentConfigs ?? null
  {
    const hasValidatedTopologyEpoch = validatedTopologyEpoch !== -1
    const hasLastAssignmentConfigs = lastAssignmentConfigs !== null
    writer.uvarint((hasValidatedTopologyEpoch ? 1 : 0) + (hasLastAssignmentConfigs ? 1 : 0))
    if (hasValidatedTopologyEpoch) {
      const start = writer.beginTaggedField(0)
      writer.int32(validatedTopologyEpoch)
      writer.finishTaggedField(start)
    }
    if (hasLastAssignmentConfigs) {
      const start = writer.beginTaggedField(1)
      writer.compactArrayCount(lastAssignmentConfigs === null ? -1 : lastAssignmentConfigs.length)
      if (lastAssignmentConfigs !== null) for (const element of lastAssignmentConfigs) encodeLastAssignmentConfig(writer, element, version)
      writer.finishTaggedField(start)
    }
  }
}

export function decodeLastAssignmentConfig(reader: Reader, _version: number): LastAssignmentConfig {
  const key = reader.compactString()
  const value = reader.compactString()
  reader.skipTaggedFields()
  return { key, value }
}

export function encodeLastAssignmentConfig(writer: Writer, message: LastAssignmentConfigInput, _version: number): void {
  const key = message.key
  writer.compactString(key)
  const value = message.value
  writer.compactString(value)
  writer.uvarint(0)
}

export const StreamsGroupMetadataValueVersions = { min: 0, max: 0 } as const
