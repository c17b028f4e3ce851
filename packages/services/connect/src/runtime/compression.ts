import { CompressionCodec } from '@gregor/protocol'
import { COMPRESSION } from '../config/common-keys.ts'
import type { Config } from '../kit/index.ts'

/** Returns the producer's options for the connector's codec. */
export function compressionOf(config: Config) {
  const name = config.optional(COMPRESSION)?.toUpperCase() ?? 'NONE'
  if (name === 'NONE' || !(name in CompressionCodec)) return {}
  // A record's size is checked before compression, which makes random data slightly larger.
  return {
    compression: CompressionCodec[name as keyof typeof CompressionCodec],
    fallbackCompression: [CompressionCodec.NONE]
  }
}
