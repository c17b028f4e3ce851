import { BrokerId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'

/**
 * Whether so many other voters are fenced or shutting down that the remaining ones are not a majority. The metadata does
 * not show whether a dedicated controller is running, so it counts as running.
 */
export function isMajorityDown(image: MetadataImage, voters: readonly number[], self: BrokerId): boolean {
  const down = voters.filter((voter) => {
    const broker = image.brokers.get(BrokerId(voter))
    return voter !== self && broker !== undefined && (broker.fenced || broker.inControlledShutdown)
  })
  return down.length > 0 && down.length * 2 >= voters.length
}
