import { bodyOf, type Bucket, BucketError, ConditionRefusedError } from './bucket.ts'

/** What a store does with `If-None-Match: *` on an object that exists. */
export type ConditionalWrites = 'supported' | 'refused' | 'ignored'

/** Tries it on an object that nobody else writes, and deletes that object. Rejects when the bucket fails. */
export async function probeConditionalWrites(bucket: Bucket, key: string): Promise<ConditionalWrites> {
  const body = bodyOf(Buffer.from('probe\n'))
  await bucket.put(key, body)
  const found = await bucket.put(key, body, { ifAbsent: true }).then(
    (): ConditionalWrites => 'ignored',
    (error: unknown) => {
      if (error instanceof ConditionRefusedError) return 'refused'
      if (error instanceof BucketError && error.fault === 'exists') return 'supported'
      throw error
    }
  )
  await bucket.delete(key)
  return found
}
