import { hasValidCrc, batchesOf } from '@gregor/protocol'
import type { TierObject } from '@gregor/tier/core/object-keys'
import { type ObservedCluster, Violation } from '../../types.ts'
import { coveredFrom } from '../segment-objects.ts'
import { batchesIn } from './batch-follower.ts'
import { type HostedLog, type LogPosition, type PartitionHistory, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

/**
 * O1: a replica may be missing records only if the bucket has them. O2: the bucket contains only committed records. O3:
 * the bucket never loses records that belong to the log of a replica that could be elected leader.
 */
export class TierSafety implements PartitionRule {
  readonly #cluster: ObservedCluster

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster
  }

  opened(hosted: HostedLog): void {
    checkCovered(hosted)
  }

  moved(hosted: HostedLog, before: LogPosition): void {
    if (hosted.localStart > before.localStart) checkCovered(hosted)
  }

  stored(history: PartitionHistory, object: TierObject, records: Buffer): void {
    const broken = (what: string): Violation => new Violation('O2', `${nameOf(history, object)} ${what}`)
    if (object.endOffset > history.committedEnd)
      throw broken(`extends past the committed offset ${history.committedEnd}`)
    for (const { position, baseOffset } of batchesOf(records)) {
      if (!hasValidCrc(records, position)) throw broken(`has a damaged batch at ${baseOffset}`)
    }
    let next = object.baseOffset
    for (const batch of batchesIn(records)) {
      const { baseOffset, lastOffset, epoch } = batch
      const committed = history.committed.get(baseOffset) ?? epoch
      if (baseOffset !== next) throw broken(`has a batch at ${baseOffset}, but the next batch should start at ${next}`)
      if (history.strict && epoch !== committed)
        throw broken(`has a batch of epoch ${epoch} at ${baseOffset}, where a batch of epoch ${committed} is committed`)
      history.uploaded.set(baseOffset, batch)
      next = lastOffset + 1
    }
    if (next !== object.endOffset) throw broken(`has no records from ${next} onward`)
    history.objects.set(object.key, object)
  }

  deleted(history: PartitionHistory, object: TierObject): void {
    history.objects.delete(object.key)
    for (const member of [...history.state.isr, ...history.state.elr]) {
      const copy = history.copies.get(member)
      if (copy?.wipes !== this.#cluster.node(member).wipes || copy.logStart >= object.endOffset) continue
      // Skip the replica if other objects contain the records. Also skip a replica whose log was recreated, because
      // that replica is about to leave the ISR.
      if (copy.logEnd === 0 || coveredFrom(history.objects.values(), copy.logStart) >= object.endOffset) continue
      const needs = `node ${member} may become leader, and its log starts at ${copy.logStart}`
      throw new Violation('O3', `${nameOf(history, object)} was deleted, but ${needs}`)
    }
  }
}

/** A follower may not yet know that the log start offset has advanced. */
function checkCovered(hosted: HostedLog): void {
  const { history, logStart, localStart } = hosted
  const gap = coveredFrom(history.objects.values(), Math.max(logStart, history.logStart))
  if (gap >= localStart) return
  throw new Violation('O1', `${whereOf(hosted)} has no records below ${localStart}, and the bucket is missing ${gap}`)
}

const nameOf = ({ name }: PartitionHistory, { baseOffset, endOffset }: TierObject): string =>
  `${name}: the object for offsets ${baseOffset} to ${endOffset - 1}`
