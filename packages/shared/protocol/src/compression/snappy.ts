import { compressSync, uncompressSync } from 'snappy'
import { corrupt, tooLarge } from './faults.ts'

/**
 * Java producers write snappy-java framing: this header, two version fields (both 1), and then blocks with an int32
 * length prefix. Other clients, such as librdkafka, write a single raw block. Gregor writes the framed format, which
 * all readers support.
 */
const JAVA_MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00])
const JAVA_HEADER = Buffer.concat([JAVA_MAGIC, Buffer.from([0, 0, 0, 1, 0, 0, 0, 1])])
const BLOCK_BYTES = 32 * 1024

export function snappyCompress(data: Uint8Array): Buffer {
  const parts: Uint8Array[] = [JAVA_HEADER]
  for (let at = 0; at < data.length; at += BLOCK_BYTES) {
    const block = compressSync(data.subarray(at, at + BLOCK_BYTES))
    const length = Buffer.allocUnsafe(4)
    length.writeInt32BE(block.length)
    parts.push(length, block)
  }
  return Buffer.concat(parts)
}

export function snappyDecompress(data: Buffer, bytesMax: number): Buffer {
  const framed = data.length >= JAVA_HEADER.length && data.subarray(0, JAVA_MAGIC.length).equals(JAVA_MAGIC)
  return framed ? decompressFramed(data, bytesMax) : decompressBlock(data, bytesMax, bytesMax)
}

function decompressFramed(data: Buffer, bytesMax: number): Buffer {
  const blocks: Buffer[] = []
  let bytesLeft = bytesMax
  let at = JAVA_HEADER.length
  while (at < data.length) {
    const length = at + 4 <= data.length ? data.readInt32BE(at) : -1
    if (length < 0 || length > data.length - at - 4) throw corrupt('snappy', `block at byte ${at} is truncated`)
    const block = decompressBlock(data.subarray(at + 4, at + 4 + length), bytesLeft, bytesMax)
    blocks.push(block)
    bytesLeft -= block.length
    at += 4 + length
  }
  return blocks.length === 1 ? blocks[0]! : Buffer.concat(blocks)
}

/** A raw block starts with its uncompressed length. Check the length before the library allocates that many bytes. */
function decompressBlock(block: Buffer, bytesLeft: number, bytesMax: number): Buffer {
  const bytes = uncompressedLength(block)
  if (bytes > bytesLeft) throw tooLarge('snappy', bytesMax)
  try {
    // The library's own buffers are freed only in a later turn of the event loop, so small ones are cheaper to copy.
    return uncompressSync(block, { asBuffer: true, copyOutputData: bytes <= BLOCK_BYTES }) as Buffer
  } catch (cause) {
    throw corrupt('snappy', 'block cannot be decompressed', cause)
  }
}

function uncompressedLength(block: Buffer): number {
  let length = 0
  for (let index = 0; index < 5 && index < block.length; index++) {
    const byte = block[index]!
    length += (byte & 0x7f) * 2 ** (7 * index)
    if (byte < 0x80) return length
  }
  throw corrupt('snappy', 'block has no length')
}
