import { err, ok, type Result } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { Refusal } from './core/acknowledgements.ts'
import type { Holder } from './reports.ts'
import { ShareSession } from './share-session.ts'

export const SessionEpoch = { initial: 0, final: -1 } as const
const EPOCH_MAX = 2 ** 31 - 1

export interface Member {
  readonly groupId: string
  readonly holder: Holder
  /** Calls `task` when the member's connection closes. Returns a function that unregisters the task. */
  readonly onGone: (task: () => void) => () => void
}

/** Holds one session for each member that fetches from this broker. A session ends when its connection closes. */
export class ShareSessions {
  readonly #sessions = new Map<string, ShareSession>()

  get size(): number {
    return this.#sessions.size
  }

  get partitionCount(): number {
    let count = 0
    for (const { partitions } of this.#sessions.values()) count += partitions.size
    return count
  }

  /** Replaces the member's session, if it has one. */
  open({ groupId, holder, onGone }: Member, sessionsMax: number): Result<ShareSession, Refusal> {
    const name = sessionName(groupId, holder.memberId)
    const before = this.#sessions.get(name)
    if (before === undefined && this.#sessions.size >= sessionsMax) {
      const errorMessage = `This broker has reached its limit of ${sessionsMax} share sessions. Close consumers, or raise group.share.max.share.sessions`
      return err({ errorCode: ErrorCode.SHARE_SESSION_LIMIT_REACHED, errorMessage })
    }
    const session = new ShareSession(groupId, holder)
    before?.close({ successor: session })
    this.#sessions.set(name, session)
    session.onClosed.add(onGone(() => this.close(session)))
    return ok(session)
  }

  /** Returns the session that a request belongs to. ShareFetch and ShareAcknowledge share one epoch sequence. */
  next({ groupId, holder }: Member, epoch: number): Result<ShareSession, Refusal> {
    const session = this.#sessions.get(sessionName(groupId, holder.memberId))
    if (session === undefined) {
      const errorMessage = 'The member has no share session on this broker. Send a ShareFetch with epoch 0 to open one'
      return err({ errorCode: ErrorCode.SHARE_SESSION_NOT_FOUND, errorMessage })
    }
    if (epoch === SessionEpoch.final) return ok(session)
    if (epoch !== session.epoch) {
      const errorMessage = `The share session expects epoch ${session.epoch}, not ${epoch}. Send a ShareFetch with epoch 0 to open a new session`
      return err({ errorCode: ErrorCode.INVALID_SHARE_SESSION_EPOCH, errorMessage })
    }
    session.epoch = epoch === EPOCH_MAX ? 1 : epoch + 1
    return ok(session)
  }

  close(session: ShareSession, { isOrderly = false } = {}): void {
    if (session.isClosed) return
    this.#sessions.delete(sessionName(session.groupId, session.holder.memberId))
    session.close({ isOrderly })
  }

  closeAll(): void {
    for (const session of this.#sessions.values()) this.close(session)
  }
}

const sessionName = (groupId: string, memberId: string): string => `${memberId.length}:${memberId}${groupId}`
