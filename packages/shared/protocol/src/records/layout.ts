/**
 * The field positions of a record batch (format 2, https://kafka.apache.org/documentation/#recordbatch). The CRC covers
 * the attributes and everything after them. The base offset, length and leader epoch come earlier, so a broker can set
 * them without recomputing the CRC.
 */
export const BATCH = {
  BASE_OFFSET: 0,
  LENGTH: 8,
  LEADER_EPOCH: 12,
  MAGIC: 16,
  CRC: 17,
  ATTRIBUTES: 21,
  LAST_OFFSET_DELTA: 23,
  BASE_TIMESTAMP: 27,
  MAX_TIMESTAMP: 35,
  PRODUCER_ID: 43,
  PRODUCER_EPOCH: 51,
  BASE_SEQUENCE: 53,
  COUNT: 57,
  RECORDS: 61
} as const

export const BATCH_HEADER_BYTES = BATCH.RECORDS

/** The bytes that the length field does not count: the base offset and the length field itself. */
export const BATCH_OVERHEAD_BYTES = 12

/** The minimum size of an uncompressed record: length, attributes, two deltas, two lengths and the header count. */
export const RECORD_BYTES_MIN = 7

export const MAGIC_V2 = 2

/** The attribute bits. The lowest three bits hold the compression codec. */
export const ATTRIBUTE = {
  COMPRESSION_MASK: 0x07,
  LOG_APPEND_TIME: 0x08,
  TRANSACTIONAL: 0x10,
  CONTROL: 0x20,
  DELETE_HORIZON: 0x40
} as const

/** The values that mean "none" in the producer fields. */
export const NO_PRODUCER_ID = -1
export const NO_PRODUCER_EPOCH = -1
export const NO_SEQUENCE = -1
