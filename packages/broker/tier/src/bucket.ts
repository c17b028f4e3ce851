import { crc32c } from '@gregor/protocol'

/**
 * - missing: the object does not exist
 * - exists: a put with `ifAbsent` found an existing object
 * - forbidden, no-bucket, full: an operator must fix the problem
 * - unavailable: the store timed out or is overloaded
 */
export type BucketFault = 'missing' | 'exists' | 'forbidden' | 'no-bucket' | 'full' | 'unavailable'

/** The error message includes the cause and how to fix it. */
export class BucketError extends Error {
  override readonly name = 'BucketError'
  readonly fault: BucketFault

  constructor(fault: BucketFault, message: string, options?: ErrorOptions) {
    super(message, options)
    this.fault = fault
  }
}

/** The store does not support conditional puts (`ifAbsent`). Nothing was written. */
export class ConditionRefusedError extends BucketError {
  constructor(message: string) {
    super('unavailable', message)
  }
}

/**
 * The longest time that an upload can still take to reach the bucket, measured from when the upload appears to have
 * failed or from when the partition's leader changes.
 */
export const LATE_UPLOAD_MS = 15 * 60_000

export interface ObjectBody {
  readonly sizeBytes: number
  readonly crc32c: number
  /** Each call restarts from the first chunk. A chunk may be overwritten as soon as the next one is requested. */
  chunks(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>
}

/** A non-empty byte range within an object. */
export interface ObjectRange {
  readonly position: number
  readonly length: number
  /** An optional buffer to read into, to avoid an allocation. The buffer is never modified after the call completes. */
  readonly into?: Buffer
}

export interface ListedObject {
  readonly key: string
  readonly sizeBytes: number
}

/**
 * An object store such as S3. Puts are atomic and immediately visible. Each call retries internally and completes
 * within a bounded time. A failed call rejects with a BucketError, or with the error thrown by `chunks`. A put that
 * rejects may still have taken effect, or may take effect shortly afterwards.
 */
export interface Bucket {
  put(
    key: string,
    body: ObjectBody,
    options?: { readonly ifAbsent?: boolean; readonly signal?: AbortSignal }
  ): Promise<void>
  get(key: string, range?: ObjectRange): Promise<Buffer>
  /**
   * Returns one page of the keys that have the given prefix, in sorted order. The page starts with the first key that
   * follows `after`.
   */
  list(
    prefix: string,
    after?: string
  ): Promise<{ readonly objects: readonly ListedObject[]; readonly isTruncated: boolean }>
  /** Succeeds even if the object does not exist. */
  delete(key: string): Promise<void>
}

export async function listAll(bucket: Pick<Bucket, 'list'>, prefix: string): Promise<ListedObject[]> {
  const all: ListedObject[] = []
  for (;;) {
    const { objects, isTruncated } = await bucket.list(prefix, all.at(-1)?.key)
    all.push(...objects)
    if (!isTruncated || objects.length === 0) return all
  }
}

/** Returns undefined if the object does not exist. */
export async function getIfExists(bucket: Pick<Bucket, 'get'>, key: string): Promise<Buffer | undefined> {
  try {
    return await bucket.get(key)
  } catch (error) {
    if (error instanceof BucketError && error.fault === 'missing') return undefined
    throw error
  }
}

export const bodyOf = (bytes: Uint8Array): ObjectBody => ({
  sizeBytes: bytes.length,
  crc32c: crc32c(bytes),
  chunks: () => [bytes]
})
