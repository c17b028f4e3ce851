import type { BrokerId } from '@gregor/base'
import type { ConfigRecord } from './config-record.ts'
import { expiredSessionRecords } from './console-sessions.ts'
import { kinds } from './kinds/table.ts'
import type { MetadataImage } from './types.ts'

/** Returns the metadata records that describe a new recovery. They replace the records of the previous recovery. */
export function recoveryRecords(image: MetadataImage, index: number, leaderEpoch: number): ConfigRecord[] {
  const previous = ['recoveryIndex', 'recoveryEpoch', 'comparingReplicas'] as const
  return [
    ...previous.filter((name) => image[name].get() !== undefined).map((name) => kinds[name].record(undefined)),
    ...image.recoveredDisks.entries().map(([broker]) => kinds.recoveredDisks.record(broker, undefined)),
    // The lost part of the log may have contained a logout.
    ...expiredSessionRecords(image, Infinity),
    kinds.recoveryIndex.record(index),
    kinds.recoveryEpoch.record(leaderEpoch),
    kinds.comparingReplicas.record(true)
  ]
}

/** Returns the index at which the metadata log resumed after the last recovery, or 0 if there has been no recovery. */
export const recoveryIndex = (image: Pick<MetadataImage, 'recoveryIndex'>): number => image.recoveryIndex.get() ?? 0

/**
 * Whether a broker has been out of service ever since the last recovery. The recovered metadata may not list all of
 * that broker's logs, so the broker must not delete a log just because it is not listed.
 */
export function isUncheckedSinceRecovery(image: MetadataImage, broker: BrokerId): boolean {
  return recoveryIndex(image) > 0 && image.recoveredDisks.get(`${broker}`) !== 'checked'
}
