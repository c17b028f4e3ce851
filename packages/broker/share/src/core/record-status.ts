import type { RecordReport, RecordStatus } from '../reports.ts'
import type { Now } from './now.ts'
import type { RecordRange } from './record-range.ts'
import type { ShareState } from './share-state.ts'

interface StatusContext {
  readonly now: Now
  readonly logEndOffset: number
  /** Why dead letters are not being written. */
  readonly problem: string | undefined
}

export function reportRecord(state: ShareState, offset: number, circumstances: StatusContext): RecordReport {
  const range = state.window.open.from(offset)
  if (range !== undefined && range.firstOffset <= offset) {
    return { offset, deliveryCount: range.deliveryCount, ...statusOf(state, range, circumstances) }
  }
  const deliveryCount = offset < state.position.offset ? undefined : state.position.deliveryCountAt(offset)
  if (deliveryCount === undefined) return { offset, deliveryCount: 0, state: 'done' }
  return { offset, deliveryCount, state: offset < circumstances.logEndOffset ? 'unread' : 'not-written' }
}

function statusOf({ window }: ShareState, range: RecordRange, { now, problem }: StatusContext): RecordStatus {
  const byWallClock = (monotonicMs: number): number => Math.round(now.wallMs + monotonicMs - now.monotonicMs)
  const { state } = range
  switch (state) {
    case 'acquired': {
      const { holder, sinceWallMs, endMs } = range.lock!
      return { state, holder, sinceMs: sinceWallMs, untilMs: byWallClock(endMs) }
    }
    case 'scheduled':
      return { state, untilMs: window.scheduled.dueMsOf(range)! }
    case 'backoff':
      return { state, untilMs: byWallClock(window.backoff.dueMsOf(range)!) }
    case 'blocked':
      return { state, byOffset: window.keys.oldest(range.key!)!.firstOffset }
    case 'archiving':
      return { state, problem }
    case 'available':
    case 'saving':
    case 'done':
      return { state }
  }
}
