import { unreachable } from '@gregor/base'
import { CompressionCodec } from './codec.ts'
import { tooLarge } from './faults.ts'
import { gzipCompress, gzipDecompress, gzipDecompressStrictly } from './gzip.ts'
import { lz4Compress, lz4Decompress, lz4DecompressStrictly } from './lz4.ts'
import { snappyCompress, snappyDecompress } from './snappy.ts'
import { zstdCompress, zstdDecompress, zstdDecompressStrictly } from './zstd.ts'

/** Uses the format of Kafka's Java producer. `level` is codec-specific; undefined selects the default. */
export function compress(codec: CompressionCodec, data: Buffer, level?: number): Buffer {
  switch (codec) {
    case CompressionCodec.NONE:
      return data
    case CompressionCodec.GZIP:
      return gzipCompress(data, level)
    case CompressionCodec.SNAPPY:
      return snappyCompress(data)
    case CompressionCodec.LZ4:
      return lz4Compress(data, level)
    case CompressionCodec.ZSTD:
      return zstdCompress(data, level)
    default:
      return unreachable(codec)
  }
}

/**
 * Decompresses `data` without ever allocating more than `bytesMax` bytes. Throws a ProtocolError with MESSAGE_TOO_LARGE
 * if the output exceeds that limit, or with CORRUPT_MESSAGE if the data is invalid.
 */
export function decompress(codec: CompressionCodec, data: Buffer, bytesMax: number): Buffer {
  switch (codec) {
    case CompressionCodec.NONE:
      if (data.length > bytesMax) throw tooLarge('none', bytesMax)
      return data
    case CompressionCodec.GZIP:
      return gzipDecompress(data, bytesMax)
    case CompressionCodec.SNAPPY:
      return snappyDecompress(data, bytesMax)
    case CompressionCodec.LZ4:
      return lz4Decompress(data, bytesMax)
    case CompressionCodec.ZSTD:
      return zstdDecompress(data, bytesMax)
    default:
      return unreachable(codec)
  }
}

/**
 * Like `decompress`, but returns the content only if the data has the form that every Kafka client reads in the same
 * way. Returns undefined if it has another form, such as several frames, that `decompress` may still be able to read.
 * Uncompressed data has no limit, because it needs no further memory.
 */
export function decompressStrictly(codec: CompressionCodec, data: Buffer, bytesMax: number): Buffer | undefined {
  switch (codec) {
    case CompressionCodec.NONE:
      return data
    case CompressionCodec.GZIP:
      return gzipDecompressStrictly(data, bytesMax)
    case CompressionCodec.SNAPPY:
      return snappyDecompress(data, bytesMax)
    case CompressionCodec.LZ4:
      return lz4DecompressStrictly(data, bytesMax)
    case CompressionCodec.ZSTD:
      return zstdDecompressStrictly(data, bytesMax)
    default:
      return unreachable(codec)
  }
}
