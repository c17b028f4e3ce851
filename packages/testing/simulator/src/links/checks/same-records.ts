import { partitionText } from '@gregor/client'
import { Violation } from '../../types.ts'
import { idOf } from '../ledger.ts'
import type { KnownPartition } from '../topics.ts'
import type { ReadLog } from './read-log.ts'

export interface Pair {
  readonly place: KnownPartition
  readonly source: ReadLog
  readonly mirror: ReadLog
}

/** K1: below `end`, each offset has the same record in both clusters. Each cluster compacts its log independently. */
export function checkSameRecords({ place, source, mirror }: Pair, end: number): void {
  for (let offset = Math.max(source.start, mirror.start); offset < end; offset++) {
    const [original, copy] = [source.entries.get(offset), mirror.entries.get(offset)]
    if (original === copy || (place.topic === 'compacted' && (original === undefined || copy === undefined))) continue
    const difference = `${original ?? 'nothing'} at the source, but ${copy ?? 'nothing'} in the mirror`
    throw new Violation('K1', `${partitionText(place)}: offset ${offset} has ${difference}`)
  }
}

/**
 * Describes any difference that a `read_committed` consumer would see between a mirror and its idle source. `ownStart`
 * is the offset below which the mirror's cluster has deleted records while it was the primary.
 */
export function differenceOf(
  { place, source, mirror }: Pair,
  { comparesKeys, ownStart }: { comparesKeys: boolean; ownStart: number }
): string | undefined {
  const name = partitionText(place)
  if (mirror.start < source.start || mirror.start > Math.max(source.start, ownStart))
    return `${name} starts at ${source.start} at the source, but at ${mirror.start} in the mirror`
  for (const bound of ['end', 'stableEnd'] as const)
    if (source[bound] !== mirror[bound])
      return `the ${bound} of ${name} is ${source[bound]} at the source, but ${mirror[bound]} in the mirror`
  if (source.stableEnd < source.end) return `${name} has an open transaction at ${source.stableEnd}`
  if (place.topic === 'compacted' && !comparesKeys) return undefined
  const idsOf =
    place.topic === 'compacted'
      ? latestValues
      : ({ visible }: ReadLog) => visible.filter(({ offset }) => offset >= mirror.start).map(idOf)
  const [original, copy] = [new Set(idsOf(source)), new Set(idsOf(mirror))]
  const [missing, extra] = [[...original].filter((id) => !copy.has(id)), [...copy].filter((id) => !original.has(id))]
  if (missing.length + extra.length === 0) return undefined
  return `a consumer of ${name} gets [${missing.join()}] only from the source, and [${extra.join()}] only from the mirror`
}

/** Returns the id of the latest record for each key, skipping deleted keys. */
function latestValues({ visible }: ReadLog): string[] {
  const latest = new Map(visible.map((record) => [String(record.key), record]))
  return [...latest.values()].filter(({ value }) => value !== null).map(idOf)
}
