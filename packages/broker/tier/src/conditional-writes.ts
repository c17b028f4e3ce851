import { bodyOf, type Bucket, BucketError } from '@gregor/s3'

/** How an object store handles `If-None-Match: *` when the object already exists. */
export type ConditionalWrites = 'supported' | 'refused' | 'ignored'

/** Tests conditional writes on a scratch object, and then deletes the object. Rejects if a bucket request fails. */
export async function probeConditionalWrites(bucket: Bucket, key: string): Promise<ConditionalWrites> {
  const body = bodyOf(Buffer.from('probe\n'))
  await bucket.put(key, body)
  const found = await bucket.put(key, body, { ifAbsent: true }).then(
    (): ConditionalWrites => 'ignored',
    (error: unknown) => {
      if (error instanceof BucketError && error.reason === 'condition-refused') return 'refused'
      if (error instanceof BucketError && error.reason === 'exists') return 'supported'
      throw error
    }
  )
  await bucket.delete(key)
  return found
}
