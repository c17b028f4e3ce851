import { crc32c } from '@gregor/protocol'

/**
 * - missing: there is no such object
 * - exists: a put with `ifAbsent` found one
 * - forbidden, no-bucket, full: somebody has to mend it
 * - unavailable: it does not answer in time, or is overloaded
 */
export type BucketFault = 'missing' | 'exists' | 'forbidden' | 'no-bucket' | 'full' | 'unavailable'

/** Its message names the cause, and what to do. */
export class BucketError extends Error {
  override readonly name = 'BucketError'
  readonly fault: BucketFault

  constructor(fault: BucketFault, message: string, options?: ErrorOptions) {
    super(message, options)
    this.fault = fault
  }
}

/** The store does not implement the condition of a put with `ifAbsent`. Nothing was written. */
export class ConditionRefusedError extends BucketError {
  constructor(message: string) {
    super('unavailable', message)
  }
}

/** An upload of an earlier leader, or one that seemed to fail, has arrived by then or never will. */
export const LATE_UPLOAD_MS = 15 * 60_000

export interface ObjectBody {
  readonly sizeBytes: number
  readonly crc32c: number
  /** Begins anew at each call. A chunk may be overwritten as soon as the next one is asked for. */
  chunks(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>
}

/** It lies within its object and is not empty. */
export interface ObjectRange {
  readonly position: number
  readonly length: number
  /** Room for the bytes, in place of a new buffer. Nothing is written to it after the call has ended. */
  readonly into?: Buffer
}

export interface ListedObject {
  readonly key: string
  readonly sizeBytes: number
}

/**
 * An object store such as S3. A put is atomic, and visible at once. Each call ends within a bounded time, after retries of its own,
 * and rejects with a BucketError or with the error of `chunks`. A put that rejects may have taken effect, or take it a little later.
 */
export interface Bucket {
  put(
    key: string,
    body: ObjectBody,
    options?: { readonly ifAbsent?: boolean; readonly signal?: AbortSignal }
  ): Promise<void>
  get(key: string, range?: ObjectRange): Promise<Buffer>
  /** One page of the keys with a prefix, in order, beginning after `after`. */
  list(
    prefix: string,
    after?: string
  ): Promise<{ readonly objects: readonly ListedObject[]; readonly isTruncated: boolean }>
  /** Also resolves when there is no such object. */
  delete(key: string): Promise<void>
}

/** All objects with a prefix, in order. */
export async function listAll(bucket: Pick<Bucket, 'list'>, prefix: string): Promise<ListedObject[]> {
  const all: ListedObject[] = []
  for (;;) {
    const { objects, isTruncated } = await bucket.list(prefix, all.at(-1)?.key)
    all.push(...objects)
    if (!isTruncated || objects.length === 0) return all
  }
}

/** Undefined = there is no such object. */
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
