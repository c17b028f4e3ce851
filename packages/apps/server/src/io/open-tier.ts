import { openTierBucket } from '@gregor/tier/open-bucket'
import { NodeTier, type TierParts } from '../node/services/node-tier.ts'

/** This file is loaded only on nodes that have a bucket. */
export function openTier(parts: TierParts): NodeTier {
  return new NodeTier(openTierBucket(parts.config.values, process.env), parts)
}
