import type { GroupContext } from '../../context.ts'
import type { ClassicStep } from '../soft-state.ts'

interface DeadlineOptions {
  readonly memberId: string
  readonly step: ClassicStep
  readonly timeoutMs: number
}

/** Gives the member `timeoutMs` to send its next request, replacing any earlier deadline. */
export function setClassicDeadline(context: GroupContext, groupId: string, options: DeadlineOptions): void {
  const { memberId, step, timeoutMs } = options
  cancelClassicDeadline(context, groupId, memberId)
  const timer = context.setTimer(timeoutMs, { type: 'classic-step-timer', groupId, memberId, step })
  context.softStateOf(groupId).classicDeadlines.set(memberId, { timer, step })
}

/** Called when the member is asked to rejoin. Only the first call starts the member's rebalance timeout. */
export function expectJoin(
  context: GroupContext,
  groupId: string,
  { memberId, rebalanceTimeoutMs }: { readonly memberId: string; readonly rebalanceTimeoutMs: number }
): void {
  if (context.softStateOf(groupId).classicDeadlines.has(memberId)) return
  setClassicDeadline(context, groupId, { memberId, step: 'join', timeoutMs: rebalanceTimeoutMs })
}

export function cancelClassicDeadline(context: GroupContext, groupId: string, memberId: string): void {
  const { classicDeadlines } = context.softStateOf(groupId)
  context.cancelTimer(classicDeadlines.get(memberId)?.timer)
  classicDeadlines.delete(memberId)
}
