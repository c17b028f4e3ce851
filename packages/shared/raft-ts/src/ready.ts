import { noteConfChanges } from './conf-switch.ts'
import type { Core } from './core.ts'
import type { RaftMessage } from './message.ts'
import { releaseReads } from './read-index.ts'
import { broadcastHeartbeat } from './replication.ts'
import type { Entry, HardState, ReadState, Snapshot, SoftState } from './types.ts'

/**
 * The work that the driver has to do. Readies are numbered from 1, and the writes of a Ready follow those of all
 * earlier ones.
 *
 * 1. Send `messages`.
 * 2. Write, in this order and as one durable unit: `snapshot` (it replaces log and state machine), `entries` (truncate
 *   the stored log from `entries[0].index` on, then append), `hardState`. Update the LogStorage view no later than now.
 * 3. Once this Ready and all earlier ones are durable, send `messagesAfterPersist` and call `persisted` with this
 *   Ready's number. A Ready with nothing to write is durable as soon as the earlier ones are.
 * 4. Apply `committedEntries` in order, then call `applied(index)`. They are already durable on this member, so
 *   applying them need not wait for step 2 of this Ready.
 *
 * Steps 2 and 4 may be asynchronous, and further Readies may be taken in the meantime.
 */
export interface Ready {
  readonly number: number
  /** Present only if the soft state has changed since the previous Ready. */
  readonly softState: SoftState | undefined
  /** The hard state to persist, or undefined if it is unchanged. */
  readonly hardState: HardState | undefined
  /** False if only `hardState.commit` changed. In that case the write can be buffered, but must not be reordered. */
  readonly mustSync: boolean
  readonly entries: readonly Entry[]
  readonly snapshot: Snapshot | undefined
  /** Messages that depend only on state that is already durable. */
  readonly messages: readonly RaftMessage[]
  /** Messages that cannot be sent until a vote, entry or term from this Ready or an earlier one is durable. */
  readonly messagesAfterPersist: readonly RaftMessage[]
  /** The entries that are both committed and durable on this member. */
  readonly committedEntries: readonly Entry[]
  readonly readStates: readonly ReadState[]
  /** Contexts of reads that were aborted, for example by a loss of leadership. The caller should retry them. */
  readonly readsDropped: readonly number[]
}

export interface Reported {
  number: number
  hardState: HardState
  softState: SoftState
}

export function hardStateOf(core: Core): HardState {
  return { term: core.term, vote: core.vote, commit: core.log.committed }
}

export function softStateOf(core: Core): SoftState {
  return { leaderId: core.leaderId, role: core.state.role, term: core.term }
}

function sameVote(left: HardState, right: HardState): boolean {
  return left.term === right.term && left.vote === right.vote
}

function sameSoftState(left: SoftState, right: SoftState): boolean {
  return left.leaderId === right.leaderId && left.role === right.role && left.term === right.term
}

export function hasReady(core: Core, reported: Reported): boolean {
  const hardState = hardStateOf(core)
  return (
    core.messages.length > 0 ||
    core.messagesAfterPersist.length > 0 ||
    core.readStates.length > 0 ||
    core.readsDropped.length > 0 ||
    core.log.unstable.hasWrites() ||
    core.log.hasCommitted(core.config.applyingBytesMax) ||
    hardState.commit !== reported.hardState.commit ||
    !sameVote(hardState, reported.hardState) ||
    !sameSoftState(softStateOf(core), reported.softState) ||
    (core.state.role === 'leader' && core.state.reads.needsRound())
  )
}

export function takeReady(core: Core, reported: Reported): Ready {
  startReadRound(core)
  const { entries, snapshot } = core.log.unstable.nextWrites()
  const hardState = hardStateOf(core)
  const softState = softStateOf(core)
  const voteChanged = !sameVote(hardState, reported.hardState)
  const hardStateChanged = voteChanged || hardState.commit !== reported.hardState.commit
  const committedEntries = core.log.handOut(core.config.applyingBytesMax)
  noteConfChanges(core, committedEntries)
  const ready: Ready = {
    number: reported.number + 1,
    softState: sameSoftState(softState, reported.softState) ? undefined : softState,
    hardState: hardStateChanged ? hardState : undefined,
    mustSync: voteChanged || entries.length > 0 || snapshot !== undefined,
    entries,
    snapshot,
    messages: core.messages,
    messagesAfterPersist: core.messagesAfterPersist,
    committedEntries,
    readStates: core.readStates,
    readsDropped: core.readsDropped
  }
  core.log.unstable.writesTaken(ready.number, ready.hardState)
  Object.assign(reported, { number: ready.number, hardState, softState })
  Object.assign(core, { messages: [], messagesAfterPersist: [], readStates: [], readsDropped: [] })
  return ready
}

/** All reads that arrived since the last Ready share one heartbeat round. */
function startReadRound(core: Core): void {
  if (core.state.role !== 'leader' || !core.state.reads.needsRound()) return
  core.state.reads.round += 1
  broadcastHeartbeat(core, core.state)
  releaseReads(core, core.state)
}
