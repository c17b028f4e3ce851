import {
  attributesOf,
  BATCH_HEADER_BYTES,
  batchBytesOf,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  isTransactional,
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'

export interface ProduceFault {
  readonly errorCode: number
  readonly errorMessage: string
}

/** The first version of Produce with zstd (KIP-110). */
const ZSTD_VERSION_MIN = 7

/**
 * Performs the checks that depend on the request. There must be exactly one batch. The request version must support the
 * batch's codec. A transactional batch must have a transactional id. The log validates the batch contents, so they are
 * not checked here.
 */
export function produceFault(
  records: Buffer | null,
  { version, transactionalId }: { readonly version: number; readonly transactionalId: string | null }
): ProduceFault | undefined {
  if (records === null || records.length === 0) {
    return { errorCode: ErrorCode.INVALID_RECORD, errorMessage: 'The request has no record batch for the partition' }
  }
  // The batch is too short or has an old format. The append will fail with the appropriate error.
  if (records.length < BATCH_HEADER_BYTES || magicOf(records) !== MAGIC_V2) return undefined
  if (batchBytesOf(records) < records.length) {
    return { errorCode: ErrorCode.INVALID_RECORD, errorMessage: 'Only one record batch per partition is allowed' }
  }
  const attributes = attributesOf(records)
  if (isTransactional(attributes) && transactionalId === null) {
    const errorMessage = 'The request has a transactional batch but no transactional id'
    return { errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, errorMessage }
  }
  if (compressionOf(attributes) === CompressionCodec.ZSTD && version < ZSTD_VERSION_MIN) {
    return {
      errorCode: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      errorMessage: `Produce version ${version} does not support zstd; version ${ZSTD_VERSION_MIN} does`
    }
  }
  return undefined
}
