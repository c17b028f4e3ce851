import { groupBy } from '@gregor/base'
import { type Bucket, listAll } from '@gregor/s3'
import type { TailNote } from '../core/tails.ts'
import { readJson } from '../topics/notes.ts'

/** Each cluster has its own notes, so that a restore can still be completed after the new cluster has written some. */
export const tailNotesPrefix = (clusterId: string): string => `tails/${clusterId}/`
export const tailNoteKey = (clusterId: string, nodeId: number): string => `${tailNotesPrefix(clusterId)}${nodeId}.json`

/** Returns the notes by cluster id. */
export async function readTailNotes(bucket: Bucket, clusterId?: string): Promise<Map<string, TailNote[]>> {
  const listed = await listAll(bucket, clusterId === undefined ? 'tails/' : tailNotesPrefix(clusterId))
  const notes = new Map<string, TailNote[]>()
  for (const [id, objects] of groupBy(listed, ({ key }) => key.split('/')[1]!)) {
    const own = await Promise.all(objects.map(({ key }) => readJson<TailNote>(bucket, key, isNote)))
    notes.set(
      id,
      own.filter((note) => note !== undefined)
    )
  }
  return notes
}

const isNote = ({ atMs, skewMs, partitions, tails, untiered }: Partial<TailNote>): boolean =>
  [atMs, skewMs].every(Number.isFinite) && partitions instanceof Object && [tails, untiered].every(Array.isArray)
