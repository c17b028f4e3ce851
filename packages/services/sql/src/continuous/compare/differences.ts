import { countText, plural } from '@gregor/base/format'
import type { Producer } from '@gregor/client'

/** A record that brings a view closer to its wanted rows. */
export interface Correction {
  readonly partition: number
  readonly key: Uint8Array
  /** In the stored form of the view. Null deletes the key. */
  readonly value: Uint8Array | null
}

/** A row is `missing` from the view, is `changed` in it, or is `extra`: the view has it, but should not. */
export type DifferenceKind = 'missing' | 'changed' | 'extra'

export interface Example {
  readonly kind: DifferenceKind
  readonly partition: number
  readonly key: string
  readonly wanted: string | null
  readonly actual: string | null
}

export interface Differences extends Readonly<Record<DifferenceKind, number>> {
  /** The number of wanted rows. */
  readonly rows: number
  /** How many of the differences are records that the query has certainly not written. */
  readonly foreign: number
  /** The rows that differ only where the SELECT has several right results. They do not count as differences. */
  readonly undecided: number
  /** The first few of each kind. */
  readonly examples: readonly Example[]
}

export const differenceCount = ({ missing, changed, extra }: Record<DifferenceKind, number>): number =>
  missing + changed + extra

/** Describes the writes that remove the differences, as in "1 row added, 2 changed and 0 removed". */
export const writesText = ({ missing, changed, extra }: Record<DifferenceKind, number>): string =>
  `${plural(missing, 'row')} added, ${countText(changed)} changed and ${countText(extra)} removed`

/** Resolves when the producer can take more records. */
export async function writeCorrections(
  producer: Pick<Producer, 'append' | 'ready'>,
  { topic, nowMs }: { readonly topic: string; readonly nowMs: number },
  corrections: readonly Correction[]
): Promise<void> {
  // If a key is in several partitions, readers take the newest record, which must be the row and not the tombstone.
  for (const { partition, key, value } of corrections)
    producer.append(topic, partition, { key, value, timestamp: value === null ? nowMs - 1 : nowMs })
  await producer.ready()
}
