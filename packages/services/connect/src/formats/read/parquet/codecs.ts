import { brotliDecompressSync } from 'node:zlib'
import { bufferOf } from '@gregor/data'
import { CompressionCodec, decompress } from '@gregor/protocol'
import type { Compressors } from 'hyparquet'

/** The header of an LZ4 frame with independent blocks of up to 4 MiB and no checksums. */
const lz4FrameHeader = Buffer.from('04224d18607073', 'hex')

function lz4Frame(block: Uint8Array): Buffer {
  const size = Buffer.alloc(4)
  size.writeUInt32LE(block.length)
  return Buffer.concat([lz4FrameHeader, size, block, Buffer.alloc(4)])
}

/** No codec produces more than `length` bytes, which the caller has checked against its limit. */
export const compressors: Compressors = {
  SNAPPY: (data, length) => decompress(CompressionCodec.SNAPPY, bufferOf(data), length),
  GZIP: (data, length) => decompress(CompressionCodec.GZIP, bufferOf(data), Math.max(1, length)),
  ZSTD: (data, length) => decompress(CompressionCodec.ZSTD, bufferOf(data), length),
  LZ4_RAW: (data, length) => decompress(CompressionCodec.LZ4, lz4Frame(data), length),
  BROTLI: (data, length) => brotliDecompressSync(data, { maxOutputLength: Math.max(1, length) })
}
