import { compressSync, uncompressSync } from 'lz4-napi'
import { corrupt, tooLarge } from './faults.ts'
import { lz4SearchBlock } from './lz4-search.ts'
import { xxhash32 } from './xxhash32.ts'

/**
 * Implements the LZ4 frame format (https://github.com/lz4/lz4/blob/dev/doc/lz4_Frame_format.md) on top of the library's
 * block functions, because the library's frame function has no output limit.
 */
const FRAME_MAGIC = 0x184d2204
const SKIPPABLE_MAGIC = 0x184d2a50
const BLOCK_BYTES = 64 * 1024
const UNCOMPRESSED_FLAG = 0x80000000
/** The maximum expansion ratio of a block. A block needs one byte for every 255 bytes of match length. */
const RATIO_MAX = 255

/** The frame header: magic number, flags (version 1, independent blocks, no checksums), 64 KiB blocks, checksum. */
const FRAME_HEADER = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82])
const END_MARK = Buffer.alloc(4)

/**
 * As in Kafka, the default level uses the fast algorithm. All other levels use a match search, which goes deeper as the
 * level increases.
 */
const LEVEL_DEFAULT = 9

export function lz4Compress(data: Uint8Array, level = LEVEL_DEFAULT): Buffer {
  const parts: Uint8Array[] = [FRAME_HEADER]
  for (let at = 0; at < data.length; at += BLOCK_BYTES) {
    const block = Buffer.from(data.buffer, data.byteOffset + at, Math.min(BLOCK_BYTES, data.length - at))
    const compressed = level === LEVEL_DEFAULT ? compressSync(block).subarray(4) : lz4SearchBlock(block, level)
    const size = Buffer.allocUnsafe(4)
    if (compressed.length < block.length) size.writeUInt32LE(compressed.length)
    else size.writeUInt32LE(block.length + UNCOMPRESSED_FLAG)
    parts.push(size, compressed.length < block.length ? compressed : block)
  }
  parts.push(END_MARK)
  return Buffer.concat(parts)
}

/** Skips the checksums, because the record batch's CRC covers the same bytes. */
export function lz4Decompress(data: Buffer, bytesMax: number): Buffer {
  const output: Output = { blocks: [], bytes: 0, bytesMax }
  for (let at = 0; at < data.length;) {
    const isSkippable = (uint32(data, at) & 0xfffffff0) >>> 0 === SKIPPABLE_MAGIC
    at = isSkippable ? at + 8 + uint32(data, at + 4) : readBlocks(data, readHeader(data, at), output, false)
  }
  return contentOf(output)
}

/** Consumers read only one frame, and stop at a wrong checksum or content size. */
export function lz4DecompressStrictly(data: Buffer, bytesMax: number): Buffer {
  const header = readHeader(data, 0)
  const hasReservedBits = (data[4]! & 0x02) !== 0 || (data[5]! & 0x8f) !== 0
  if (header.end > data.length || hasReservedBits) throw corrupt('lz4', 'the frame header is invalid')
  if (data[header.end - 1] !== ((xxhash32(data, 4, header.end - 1) >>> 8) & 0xff)) throw wrongChecksum('frame header')
  const output: Output = { blocks: [], bytes: 0, bytesMax }
  const end = readBlocks(data, header, output, true)
  if (end < data.length) throw corrupt('lz4', `${data.length - end} bytes follow the frame`)
  const content = contentOf(output)
  if (header.contentChecksum && uint32(data, end - 4) !== xxhash32(content)) throw wrongChecksum('content')
  // A content size of 0 means that the size is unknown.
  const declared = header.contentSize ? Number(data.readBigUInt64LE(6)) : 0
  if (declared !== 0 && declared !== content.length)
    throw corrupt('lz4', `the frame declares ${declared} bytes but has ${content.length}`)
  return content
}

const wrongChecksum = (part: string): Error => corrupt('lz4', `the ${part} does not match its checksum`)

interface Output {
  readonly blocks: Buffer[]
  bytes: number
  readonly bytesMax: number
}

const contentOf = ({ blocks, bytes }: Output): Buffer =>
  blocks.length === 1 ? blocks[0]! : Buffer.concat(blocks, bytes)

interface FrameHeader {
  readonly blockBytesMax: number
  readonly blockChecksums: boolean
  readonly contentChecksum: boolean
  readonly contentSize: boolean
  /** The position of the first block. */
  readonly end: number
}

/** Appends the content of a frame, and returns the position where the frame ends. */
function readBlocks(data: Buffer, header: FrameHeader, output: Output, isStrict: boolean): number {
  let at = header.end
  for (;;) {
    const word = uint32(data, at)
    at += 4
    if (word === 0) break
    const size = word % UNCOMPRESSED_FLAG
    if (size > header.blockBytesMax || at + size > data.length) throw corrupt('lz4', `block at byte ${at} is too long`)
    // The Java client takes an empty block for the end of the frame.
    if (isStrict && size === 0) throw corrupt('lz4', `block at byte ${at} is empty`)
    const block = data.subarray(at, at + size)
    if (isStrict && header.blockChecksums && uint32(data, at + size) !== xxhash32(block))
      throw wrongChecksum(`block at byte ${at}`)
    append(output, word >= UNCOMPRESSED_FLAG ? block : decompressBlock(block, header, output))
    at += size + (header.blockChecksums ? 4 : 0)
  }
  return at + (header.contentChecksum ? 4 : 0)
}

function readHeader(data: Buffer, start: number): FrameHeader {
  if (uint32(data, start) !== FRAME_MAGIC) throw corrupt('lz4', `no frame at byte ${start}`)
  const flags = data[start + 4] ?? 0
  const sizeCode = ((data[start + 5] ?? 0) >> 4) & 7
  if (flags >> 6 !== 1 || sizeCode < 4) throw corrupt('lz4', `frame at byte ${start} has an unknown format`)
  if (!(flags & 0x20)) throw corrupt('lz4', 'frames with dependent blocks are not allowed in record batches')
  if (flags & 0x01) throw corrupt('lz4', 'frames with a dictionary are not allowed in record batches')
  const contentSize = (flags & 0x08) !== 0
  return {
    blockBytesMax: 1 << (8 + 2 * sizeCode),
    blockChecksums: (flags & 0x10) !== 0,
    contentChecksum: (flags & 0x04) !== 0,
    contentSize,
    end: start + (contentSize ? 15 : 7)
  }
}

function append(output: Output, block: Buffer): void {
  output.bytes += block.length
  if (output.bytes > output.bytesMax) throw tooLarge('lz4', output.bytesMax)
  output.blocks.push(block)
}

/**
 * The library needs the output size up front and allocates a buffer of that size. Pass the smallest of three bounds:
 * the frame's block limit, the block's maximum expansion, and the remaining budget.
 */
function decompressBlock(block: Buffer, header: FrameHeader, output: Output): Buffer {
  const blockBytesMax = Math.min(header.blockBytesMax, block.length * RATIO_MAX)
  const capacity = Math.min(blockBytesMax, output.bytesMax - output.bytes)
  const sized = Buffer.allocUnsafe(4 + block.length)
  sized.writeUInt32LE(capacity)
  block.copy(sized, 4)
  try {
    return uncompressSync(sized)
  } catch (cause) {
    if (capacity < blockBytesMax && /too small/.test(String(cause))) throw tooLarge('lz4', output.bytesMax)
    throw corrupt('lz4', 'block cannot be decompressed', cause)
  }
}

function uint32(data: Buffer, at: number): number {
  if (at + 4 > data.length) throw corrupt('lz4', `frame is truncated at byte ${data.length}`)
  return data.readUInt32LE(at)
}
