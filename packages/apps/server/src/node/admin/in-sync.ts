import type { BrokerId } from '@gregor/base'
import { count } from '@gregor/base/format'
import type { MetadataImage } from '@gregor/metadata'
import type { Readiness } from '../node.ts'

/** Whether all of a broker's replicas are in sync, according to the cluster metadata. */
export function inSyncOf(image: Pick<MetadataImage, 'partitionsOf'>, broker: BrokerId): Readiness {
  const behind = [...image.partitionsOf(broker)].filter(({ isr }) => !isr.includes(broker))
  if (behind.length === 0) return { ready: true, detail: 'all replicas are in sync' }
  return { ready: false, detail: `not in sync: ${count(behind.length, 'replica')} (see gregor doctor)` }
}
