import { parseBrokerConfig } from '@gregor/config'
import type { S3Bucket } from '@gregor/s3/client'
import { openTierBucket } from '@gregor/tier/open-bucket'
import { type Seaweed, startSeaweed } from '../../../scripts/tools/seaweedfs.mjs'
import { freePorts } from '../brokers/ports.ts'

/** A real S3 server with one bucket. */
export interface TestStore extends Seaweed {
  /** The whole bucket, for inspection. */
  readonly bucket: S3Bucket
  /** Like `settings`, but leaves the upload and retention intervals at their defaults. */
  readonly connectionSettings: Seaweed['settings']
}

/** Opens the bucket that a broker's settings refer to. */
export const bucketOf = (settings: Readonly<Record<string, string>>): S3Bucket =>
  openTierBucket(parseBrokerConfig(new Map(Object.entries(settings))).config.values, {})

/** Starts an object store. The returned `settings` also make brokers upload and delete objects almost immediately. */
export async function startTestStore(): Promise<TestStore> {
  const seaweed = await startSeaweed(freePorts)
  const bucket = bucketOf(seaweed.settings)
  const haste = { 'remote.log.manager.task.interval.ms': '100', 'log.retention.check.interval.ms': '200' }
  return {
    ...seaweed,
    settings: { ...seaweed.settings, ...haste },
    connectionSettings: seaweed.settings,
    bucket,
    dispose: async () => {
      bucket.close()
      await seaweed.dispose()
    }
  }
}
