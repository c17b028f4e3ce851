import type { TopicId } from '@gregor/base'
import type { TopicHistory } from '@gregor/metadata'
import { type Bucket, listAll } from '@gregor/s3'
import { topicNotesPrefix } from '../core/object-keys.ts'
import { readJson, writeJson } from './notes.ts'

/**
 * Describes an object named `topics/ID/history-NUMBER-TERM`. The object stores the topic's history up to the term in
 * its name, so that the topic can be restored without the cluster metadata.
 */
interface HistoryNote {
  readonly key: string
  /** A sequence number, higher than that of every history object that existed when this one was written. */
  readonly number: number
  readonly term: string
}

const prefixOf = (topicId: TopicId): string => `${topicNotesPrefix(topicId)}history-`

/** Returns the topic's history entries, newest first. */
async function listNotes(bucket: Bucket, topicId: TopicId): Promise<HistoryNote[]> {
  const listed = await listAll(bucket, prefixOf(topicId))
  return listed
    .flatMap(({ key }) => {
      const [, number, term] = /-(\d+)-([\da-f]+)$/.exec(key) ?? []
      return term === undefined ? [] : [{ key, number: Number(number), term }]
    })
    .sort((left, right) => right.number - left.number)
}

/** Writes a term's history object unless it is up to date. Deletes the older history objects that it supersedes. */
export async function noteHistory(
  bucket: Bucket,
  topicId: TopicId,
  { term, history }: { readonly term: string; readonly history: TopicHistory }
): Promise<void> {
  const notes = await listNotes(bucket, topicId)
  const present = notes.find((note) => note.term === term)
  if (present !== undefined) {
    // An undelete changes the history without starting a new term.
    const stored = await readJson<TopicHistory>(bucket, present.key, isHistory)
    if (JSON.stringify(stored?.leftOut) !== JSON.stringify(history.leftOut))
      await writeJson(bucket, present.key, history)
    return
  }
  await writeJson(bucket, `${prefixOf(topicId)}${(notes[0]?.number ?? 0) + 1}-${term}`, history)
  for (const note of notes) if (note.term in history.terms) await bucket.delete(note.key)
}

/** Returns the history written by the cluster that last used the topic, or undefined if the bucket has none. */
export async function latestHistory(bucket: Bucket, topicId: TopicId): Promise<TopicHistory | undefined> {
  let latest: { readonly term: string; readonly history: TopicHistory } | undefined
  for (const { key, term } of await listNotes(bucket, topicId)) {
    const history = await readJson<TopicHistory>(bucket, key, isHistory)
    // A broker with stale metadata may have written an old term's history after a newer term's history was written.
    if (history !== undefined && (latest === undefined || latest.term in history.terms)) latest = { term, history }
  }
  return latest?.history
}

const isHistory = ({ terms, uncheckedBelowEpoch }: Partial<TopicHistory>): boolean =>
  typeof terms === 'object' && terms !== null && Number.isSafeInteger(uncheckedBelowEpoch)
