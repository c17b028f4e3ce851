// Generated from src/schema/messages/streams-group-topology-key.ts by `npm run generate`; edit that and generate again.

import { checkVersion } from '../wire/checks.ts'
import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

export interface StreamsGroupTopologyKey {
  readonly groupId: string
}

export type StreamsGroupTopologyKeyInput = StreamsGroupTopologyKey

export function decodeStreamsGroupTopologyKey(reader: Reader, version: number): StreamsGroupTopologyKey {
  checkVersion('StreamsGroupTopologyKey', version, 0, 0)
  const groupId = reader.string()
  return { groupId }
}

export function encodeStreamsGroupTopologyKey(writer: Writer, message: StreamsGroupTopologyKeyInput, version: number): void {
  checkVersion('StreamsGroupTopologyKey', version, 0, 0)
  const groupId = message.groupId
  writer.string(groupId)
}

export const StreamsGroupTopologyKeyVersions = { min: 0, max: 0 } as const
