import type { Bucket } from './bucket.ts'

/** The part of a bucket whose keys begin with a root, as a bucket of its own. Each call asks for the root, which ends with a slash. */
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
