import { crc32c } from '@gregor/protocol'

/**
 * - missing: the object does not exist
 * - exists: a put with `ifAbsent` found an existing object
 * - condition-refused: the store does not support `ifAbsent`, and nothing was written
 * - forbidden, no-bucket, full: an operator must fix the problem
 * - unavailable: the store timed out or is overloaded
 */
export type BucketReason =
  | 'missing'
  | 'exists'
  | 'condition-refused'
  | 'forbidden'
  | 'no-bucket'
  | 'full'
  | 'unavailable'

/** What the user must correct. Only the caller knows how its users set these, so it adds the advice. */
export type Culprit =
  | 'bucket'
  | 'endpoint'
  | 'region'
  | 'pathStyle'
  | 'timeoutMs'
  /** The store rejects the credentials. */
  | 'credentials'
  /** The source gave no usable credentials. The error's cause says why. */
  | 'credentialSource'
  /** The environment has no access key. */
  | 'environment'
  | 'permissions'
  | 'encryptionKey'
  | 'quota'

type Details = ErrorOptions & Partial<Pick<BucketError, 'culprit' | 'region' | 'isTransient'>>

/** The message describes the cause. If there is no `culprit`, it also says what to do. */
export class BucketError extends Error {
  override readonly name = 'BucketError'
  readonly reason: BucketReason
  readonly culprit: Culprit | undefined
  /** The bucket's actual region, if the configured one is the culprit. */
  readonly region: string | undefined
  /** Whether the failure is probably temporary. The client retries such a request before it gives up. */
  readonly isTransient: boolean

  constructor(reason: BucketReason, message: string, details: Details = {}) {
    super(message, details)
    this.reason = reason
    this.culprit = details.culprit
    this.region = details.region
    this.isTransient = details.isTransient ?? false
  }
}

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
    if (error instanceof BucketError && error.reason === 'missing') return undefined
    throw error
  }
}

export const bodyOf = (bytes: Uint8Array): ObjectBody => ({
  sizeBytes: bytes.length,
  crc32c: crc32c(bytes),
  chunks: () => [bytes]
})
