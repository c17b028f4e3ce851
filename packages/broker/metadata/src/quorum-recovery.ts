import type { BrokerId } from '@gregor/base'
import type { ConfigurationsImage } from '@gregor/config'
import { expiredSessionRecords } from './console-sessions.ts'
import { type ConfigRecord, configRecord } from './records.ts'

/**
 * The state of the last `gregor recover-quorum` is stored as configs of a resource type that earlier versions preserve
 * but ignore. Two keys hold the index and the leader epoch of the recovered snapshot. A third key exists only until the
 * replicas have been compared. The remaining keys are broker ids.
 */
export const RECOVERY_RESOURCE_TYPE = 1_020
const keys = { index: 'index', epoch: 'epoch', comparing: 'comparing' } as const

/** The state of a broker's disk during the recovery. It becomes 'checked' once the broker applies the recovery. */
type BrokerState = 'surviving' | 'empty' | 'checked'

type Image = Pick<ConfigurationsImage, 'configOverrides'>

const valuesOf = (image: Image): ReadonlyMap<string, string> => image.configOverrides(RECOVERY_RESOURCE_TYPE, '')

function record(key: string, value: string | undefined): ConfigRecord {
  return configRecord(RECOVERY_RESOURCE_TYPE, '', key, value)
}

/** Returns the metadata records that describe a new recovery. They replace the records of the previous recovery. */
export function recoveryRecords(
  image: Image & Pick<ConfigurationsImage, 'configResources'>,
  index: number,
  leaderEpoch: number
): ConfigRecord[] {
  const cleared = Array.from(valuesOf(image).keys(), (key) => record(key, undefined))
  return [
    ...cleared,
    // The lost part of the log may have contained a logout.
    ...expiredSessionRecords(image, Infinity),
    record(keys.index, String(index)),
    record(keys.epoch, String(leaderEpoch)),
    record(keys.comparing, 'true')
  ]
}

/** Returns the index at which the metadata log resumed after the last recovery, or 0 if there has been no recovery. */
export function recoveryIndex(image: Image): number {
  return Number(valuesOf(image).get(keys.index) ?? 0)
}

/** Returns the leader epoch at which all partitions resumed after the last recovery, or 0 if it is unknown. */
export function recoveryEpoch(image: Image): number {
  return Number(valuesOf(image).get(keys.epoch) ?? 0)
}

/** Whether the controller is still waiting for the brokers' log end offsets. No leaders are elected during the wait. */
export function isComparingReplicas(image: Image): boolean {
  return valuesOf(image).has(keys.comparing)
}

export function replicasComparedRecord(): ConfigRecord {
  return record(keys.comparing, undefined)
}

/** Returns undefined if the broker did not respond during the recovery, or if there was no recovery. */
export function stateSinceRecovery(image: Image, broker: BrokerId): BrokerState | undefined {
  return valuesOf(image).get(String(broker)) as BrokerState | undefined
}

export function stateSinceRecoveryRecord(broker: BrokerId, state: BrokerState): ConfigRecord {
  return record(String(broker), state)
}

/**
 * Whether a broker has been out of service ever since the last recovery. The recovered metadata may not list all of
 * that broker's logs, so the broker must not delete a log just because it is not listed.
 */
export function isUncheckedSinceRecovery(image: Image, broker: BrokerId): boolean {
  return recoveryIndex(image) > 0 && stateSinceRecovery(image, broker) !== 'checked'
}
