import { openS3Bucket } from '@gregor/tier/io/s3-bucket'
import { NodeTier, type TierParts } from '../node/services/node-tier.ts'

/** This file is loaded only on nodes that have a bucket. */
export function openTier(parts: TierParts): NodeTier {
  return new NodeTier(openS3Bucket(parts.config.values, { environment: process.env }), parts)
}
