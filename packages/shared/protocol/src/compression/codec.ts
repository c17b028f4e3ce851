/** The compression codec of a record batch, stored in the lowest three bits of its attributes. */
export const CompressionCodec = { NONE: 0, GZIP: 1, SNAPPY: 2, LZ4: 3, ZSTD: 4 } as const
export type CompressionCodec = (typeof CompressionCodec)[keyof typeof CompressionCodec]

export const isCompressionCodec = (value: number): value is CompressionCodec =>
  value >= CompressionCodec.NONE && value <= CompressionCodec.ZSTD
