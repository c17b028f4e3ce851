import { isBeyondCheck, maxTimestampOf } from '@gregor/protocol'
import { localStartOf, type LogServices, type LogState, withStableFiles } from '../log-state.ts'
import { noteSuspect } from './note-suspects.ts'
import { type CheckedBatch, checkStored } from './stored-batches.ts'
import { type Suspect, suspect, suspectsWithin, withoutPending } from './suspects.ts'

/** Returns the oldest local range that has not been checked yet. */
export function firstPending(state: LogState): Suspect | undefined {
  return suspectsWithin(state.suspects, localStartOf(state), state.logEndOffset).find(({ kind }) => kind === 'pending')
}

/** Checks all pending batches below `offset`. Resolves with false if some of them are not in the log's files yet. */
export async function checkPending(state: LogState, services: LogServices, offset: number): Promise<boolean> {
  while ((firstPending(state)?.from ?? Infinity) < offset)
    if ((await checkNextPending(state, services)) === undefined) return false
  return true
}

/**
 * Checks the oldest few pending batches. Resolves with their size, or undefined if there are none in the log's files.
 * Concurrent callers share the work. The progress is saved with the next manifest.
 */
export function checkNextPending(state: LogState, services: LogServices): Promise<number | undefined> {
  state.checking ??= checkPiece(state, services).finally(() => (state.checking = undefined))
  return state.checking
}

async function checkPiece(state: LogState, services: LogServices): Promise<number | undefined> {
  const piece = await withStableFiles(state, async () => {
    const { generation } = state
    const pending = firstPending(state)
    const checked = pending && (await checkStored(state, services, pending))
    return checked && { ...checked, from: pending.from, generation }
  })
  // After a truncation, the same offsets may belong to other batches.
  if (piece?.generation === state.generation) {
    for (const batch of piece.batches) noteFinding(state, services, batch)
    state.suspects = withoutPending(state.suspects, piece.from, piece.nextOffset)
  }
  return piece?.bytes
}

function noteFinding(state: LogState, services: LogServices, { from, to, declaredMs, corrected }: CheckedBatch): void {
  if (!corrected.ok) {
    const kind = isBeyondCheck(corrected.error) ? 'unverifiable' : 'invalid'
    return noteSuspect(state, services, suspect(kind, from, to), corrected.error.message)
  }
  const largestMs = maxTimestampOf(corrected.value)
  if (largestMs > declaredMs) noteSuspect(state, services, suspect('understated', from, to, largestMs))
}
