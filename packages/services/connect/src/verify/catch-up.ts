import type { ClientContext } from '@gregor/client'
import { canStoreFacts, Facts, factsTable } from '../connectors/database/facts.ts'
import { readSlot } from '../connectors/postgres/slot.ts'
import type { OpenSink, OpenSource } from './ports.ts'

export interface CopyNames {
  readonly source: string
  readonly table: string
  readonly topic: string
  readonly sink: string
}

/** The result of the call `connect.progress`. */
export interface CopyProgress {
  /** Why the table's changes do not arrive. */
  readonly obstacle: string | null
  /** The number of rows that the source has read, while it reads the table or has been asked to. */
  readonly readRows: number | null
  /** The sink reports that it cannot remove some rows, so its removals do not all end. */
  readonly hasStaleRows: boolean
  /** Increases while the sink removes rows. */
  readonly removalSteps: number
  /** For each partition of the topic. */
  readonly ends: readonly number[]
  readonly written: readonly number[]
}

export interface CatchUpPorts extends Pick<ClientContext, 'clock' | 'pause'> {
  readonly progress: (names: CopyNames) => Promise<CopyProgress>
}

const POLL_MS = 250
/** A commit with `synchronous_commit=off` is visible before it is in the log, by at most three `wal_writer_delay`s. */
const FLUSH_MS = 600
const STALL_MS = 60_000
/** A connector that has failed may succeed at its next attempt. */
const OBSTACLE_MS = 3000

/**
 * Waits until the sink has written all changes that are committed now, and repeats `meanwhile`. Returns the reason if
 * it stops advancing.
 */
export async function catchUp(
  { config, database }: OpenSource,
  sink: OpenSink,
  names: CopyNames,
  { clock, pause, progress }: CatchUpPorts,
  meanwhile?: () => Promise<void>
): Promise<string | undefined> {
  const wait = async (ms: number): Promise<void> => {
    if (meanwhile === undefined) return pause(ms)
    for (const endMs = clock.monotonicMs() + ms; clock.monotonicMs() < endMs;) await meanwhile().then(() => pause(1))
  }
  await wait(FLUSH_MS)
  let lsn: number | undefined
  let ends: readonly number[] | undefined
  let [last, advancedMs] = ['', clock.monotonicMs()]
  for (; ; await wait(POLL_MS)) {
    // The slot advances only after the records are committed, so it is read before the topic's end.
    const slot = await readSlot(database, config)
    const now = await progress(names)
    lsn ??= slot?.currentLsn
    const isStreamed = slot ? slot.confirmedLsn! >= lsn! : config.string('snapshot.mode') === 'initial_only'
    if (now.readRows !== null) lsn = ends = undefined
    else if (isStreamed) ends ??= now.ends
    const isWritten = now.obstacle === null && ends?.every((end, partition) => (now.written[partition] ?? 0) >= end)
    if (isWritten) {
      const removal = await removalOf(sink, names.topic)
      if (!removal.isRunning || now.hasStaleRows) return removal.failure
    }
    const position = isWritten ? now.removalSteps : ends ? now.written : (now.readRows ?? slot?.confirmedLsn)
    const state = now.obstacle ?? String(position)
    if (state !== last) [last, advancedMs] = [state, clock.monotonicMs()]
    if (clock.monotonicMs() - advancedMs < (now.obstacle === null ? STALL_MS : OBSTACLE_MS)) continue
    const subject = isWritten ? `The removal of rows by ${names.sink}` : `Connector ${ends ? names.sink : names.source}`
    return now.obstacle ?? `${subject} has not advanced for ${STALL_MS / 1000} s.`
  }
}

/** After a read of the whole table, the sink removes the rows that the read lacks in the background. */
async function removalOf({ name, database }: OpenSink, topic: string) {
  const all =
    (await canStoreFacts(database)) && (await database.describe(factsTable))
      ? await new Facts(database).about(name, ['read', 'failure'])
      : []
  const facts = all.filter((fact) => fact.topic === topic)
  const failure = facts.find((fact) => fact.kind === 'failure')?.reason
  return { failure, isRunning: facts.length > 0 && failure === undefined }
}
