import { crc32 } from 'node:zlib'
import type { Entry, EntryKind, HardState, Snapshot, SnapshotMeta } from 'raft-ts'
import { DamagedRaftLogError, RaftStorageError, type QuorumOrigin } from '../raft/raft-storage.ts'

/** Every stored value starts with the CRC-32 of its remaining bytes. */
const CRC_BYTES = 4
const TERM_BYTES = 6
const kinds: readonly EntryKind[] = ['normal', 'config', 'empty']

/** Encodes an entry as kind (1 byte), term (6 bytes) and data. The index is the key. */
export function encodeEntry({ kind, term, data }: Entry): Buffer {
  const head = Buffer.alloc(1 + TERM_BYTES)
  head.writeUInt8(kinds.indexOf(kind), 0)
  head.writeUIntBE(term, 1, TERM_BYTES)
  return sealed([head, data])
}

export function decodeEntry(index: number, value: Uint8Array): Entry {
  const body = unsealed(value, `entry ${index}`)
  const kind = kinds[body.readUInt8(0)]
  if (kind === undefined) throw new RaftStorageError(`entry ${index} has a type that this version does not recognize`)
  return { index, kind, term: body.readUIntBE(1, TERM_BYTES), data: body.subarray(1 + TERM_BYTES) }
}

export function encodeHardState(state: HardState): Buffer {
  return sealed([Buffer.from(JSON.stringify(state))])
}

export function decodeHardState(value: Uint8Array): HardState {
  return JSON.parse(unsealed(value, 'the vote').toString()) as HardState
}

export function encodeOrigin(origin: QuorumOrigin): Buffer {
  return sealed([Buffer.from(JSON.stringify(origin))])
}

export function decodeOrigin(value: Uint8Array): QuorumOrigin {
  return JSON.parse(unsealed(value, 'the origin').toString()) as QuorumOrigin
}

/** A seal is stored with each write. A valid seal proves that its write and all earlier writes are complete. */
export interface Seal {
  readonly sequence: number
  /** Checksum of the entire content after the write. */
  readonly sum: number
}

/** Encodes a seal as sequence (6 bytes) and checksum (4 bytes). */
export function encodeSeal({ sequence, sum }: Seal): Buffer {
  const body = Buffer.alloc(10)
  body.writeUIntBE(sequence, 0, 6)
  body.writeUInt32BE(sum, 6)
  return sealed([body])
}

export function decodeSeal(value: Uint8Array): Seal {
  const body = unsealed(value, 'the seal')
  return { sequence: body.readUIntBE(0, 6), sum: body.readUInt32BE(6) }
}

/** Encodes a snapshot as the length of its description (4 bytes), the description as JSON, and the data. */
export function encodeSnapshot({ data, ...meta }: Snapshot): Buffer {
  const description = Buffer.from(JSON.stringify(meta))
  const head = Buffer.alloc(4)
  head.writeUInt32BE(description.length)
  return sealed([head, description, data])
}

export function decodeSnapshot(value: Uint8Array): Snapshot {
  const body = unsealed(value, 'the snapshot')
  const end = 4 + body.readUInt32BE(0)
  const meta = JSON.parse(body.toString('utf8', 4, end)) as SnapshotMeta
  return { ...meta, data: body.subarray(end) }
}

function sealed(parts: readonly Uint8Array[]): Buffer {
  const value = Buffer.concat([Buffer.alloc(CRC_BYTES), ...parts])
  value.writeUInt32BE(crc32(value.subarray(CRC_BYTES)), 0)
  return value
}

function unsealed(value: Uint8Array, what: string): Buffer {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength)
  const body = bytes.subarray(CRC_BYTES)
  if (bytes.length < CRC_BYTES || bytes.readUInt32BE(0) !== crc32(body)) {
    throw new DamagedRaftLogError(`${what} of the metadata log is damaged: its checksum is wrong`)
  }
  return body
}
