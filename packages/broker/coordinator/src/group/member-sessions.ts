import type { Now } from '../runtime/core.ts'

interface Timers<Input> {
  readonly now: Now
  setTimer(delayMs: number, input: Input): number
  cancelTimer(timer: number | undefined): void
}

/**
 * A session expires at `deadlineMs` unless it is extended. If the timer fires before the deadline, the timer is
 * rescheduled.
 */
interface Session {
  deadlineMs: number
  readonly timer: number
  readonly timerAtMs: number
}

export class MemberSessions<Input> {
  private readonly sessions = new Map<string, Session>()
  private readonly timerInput: (memberId: string) => Input

  constructor(timerInput: (memberId: string) => Input) {
    this.timerInput = timerInput
  }

  deadlineOf(memberId: string): number | undefined {
    return this.sessions.get(memberId)?.deadlineMs
  }

  /**
   * Extends a member's session. Usually only the deadline has to change, because the existing timer checks the deadline
   * when it fires.
   */
  extend(context: Timers<Input>, memberId: string, timeoutMs: number): void {
    const deadlineMs = context.now.monotonicMs + timeoutMs
    const session = this.sessions.get(memberId)
    if (session !== undefined && session.timerAtMs <= deadlineMs) {
      session.deadlineMs = deadlineMs
      return
    }
    context.cancelTimer(session?.timer)
    this.setTimer(context, memberId, deadlineMs)
  }

  /** Called when the member's timer fires. Returns true if the member's session has expired. */
  onTimer(context: Timers<Input>, memberId: string): boolean {
    const deadlineMs = this.deadlineOf(memberId)
    if (deadlineMs === undefined) return false
    if (context.now.monotonicMs >= deadlineMs) return this.sessions.delete(memberId)
    this.setTimer(context, memberId, deadlineMs)
    return false
  }

  end(context: Timers<Input>, memberId: string): void {
    context.cancelTimer(this.sessions.get(memberId)?.timer)
    this.sessions.delete(memberId)
  }

  endAll(context: Timers<Input>): void {
    for (const memberId of this.sessions.keys()) this.end(context, memberId)
  }

  private setTimer(context: Timers<Input>, memberId: string, deadlineMs: number): void {
    const timer = context.setTimer(deadlineMs - context.now.monotonicMs, this.timerInput(memberId))
    this.sessions.set(memberId, { deadlineMs, timer, timerAtMs: deadlineMs })
  }
}
