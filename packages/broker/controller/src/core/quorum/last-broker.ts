import type { BrokerId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'

/**
 * Whether all other brokers are fenced or shutting down, and the quorum has no majority without them. No broker could
 * then take over this broker's partitions. A dedicated controller counts as running, because the metadata does not show
 * its state.
 */
export function isLastBroker(image: MetadataImage, voters: readonly number[], self: BrokerId): boolean {
  const others = [...image.brokers.values()].filter(({ id }) => id !== self)
  if (others.some(({ fenced, inControlledShutdown }) => !fenced && !inControlledShutdown)) return false
  return others.filter(({ id }) => voters.includes(id)).length * 2 >= voters.length
}
