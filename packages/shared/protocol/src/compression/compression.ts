import { unreachable } from '@gregor/base'
import { CompressionCodec } from './codec.ts'
import { tooLarge } from './faults.ts'
import { gzipCompress, gzipDecompress } from './gzip.ts'
import { lz4Compress, lz4Decompress } from './lz4.ts'
import { snappyCompress, snappyDecompress } from './snappy.ts'
import { zstdCompress, zstdDecompress } from './zstd.ts'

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
