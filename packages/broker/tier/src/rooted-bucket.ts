import type { Bucket } from '@gregor/s3'

/** Exposes the keys under a prefix as a bucket. Each operation calls `rootOf`, which must return a path ending in /. */
export function rootedBucket(bucket: Bucket, rootOf: () => string | Promise<string>): Bucket {
  return {
    put: async (key, body, options) => bucket.put((await rootOf()) + key, body, options),
    get: async (key, range) => bucket.get((await rootOf()) + key, range),
    delete: async (key) => bucket.delete((await rootOf()) + key),
    list: async (prefix, after) => {
      const root = await rootOf()
      const { objects, isTruncated } = await bucket.list(root + prefix, after === undefined ? undefined : root + after)
      return { objects: objects.map((object) => ({ ...object, key: object.key.slice(root.length) })), isTruncated }
    }
  }
}
