import type { BrokerId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import type { Readiness } from './node.ts'

/** Whether all of a broker's replicas are in sync, according to the cluster metadata. */
export function inSyncOf(image: Pick<MetadataImage, 'partitionsOf'>, broker: BrokerId): Readiness {
  const behind = [...image.partitionsOf(broker)].filter(({ isr }) => !isr.includes(broker))
  const [first] = behind
  if (first === undefined) return { ready: true, detail: 'all replicas are in sync' }
  const others = behind.length === 1 ? '' : ` and ${behind.length - 1} more`
  return { ready: false, detail: `not in sync: ${first.topic}-${first.partition}${others}` }
}
