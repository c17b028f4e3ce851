import { openS3Bucket } from '@gregor/tier/io/s3-bucket'
import { NodeTier, type TierParts } from '../node/node-tier.ts'

/** Tiered storage with a bucket of S3. Only a node that has one loads this file. */
export function openTier(parts: TierParts): NodeTier {
  return new NodeTier(openS3Bucket(parts.config.values, { environment: process.env }), parts)
}
