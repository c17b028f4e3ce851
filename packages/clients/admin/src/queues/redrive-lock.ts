import { checked, ifAllowed, KafkaError, neverAborted, retry, unlessFailed } from '@gregor/client'
import { ErrorCode, REDRIVE_LOCK_PROTOCOL, redriveGroupOf } from '@gregor/protocol'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { JoinGroupApi } from '@gregor/protocol/messages/join-group'
import { LeaveGroupApi } from '@gregor/protocol/messages/leave-group'
import { SyncGroupApi } from '@gregor/protocol/messages/sync-group'
import { ConflictError } from '../errors.ts'
import { withCoordinator } from '../groups/coordinator.ts'
import type { Session } from '../session.ts'

/** The lock of a killed run is free after this time. Brokers that forbid such a short timeout get Kafka's default. */
const SESSION_MS = { short: 8000, usual: 45_000 }
const HEARTBEAT_MS = 2000
const LEAVE_TIMEOUT_MS = 1000

interface Member {
  readonly groupId: string
  readonly memberId: string
  readonly generationId: number
}

/** Rejects if the lock has been lost. */
export type ConfirmLock = () => Promise<void>

/**
 * Runs `work` while no other redrive of the queue is running, wherever that one was started.
 *
 * The lock is the only membership of a classic group. Each run joins with a protocol name of its own, and a coordinator
 * rejects a member that has no protocol in common with the current members.
 */
export async function withRedriveLock<Result>(
  session: Session,
  queue: string,
  work: (confirm: ConfirmLock) => Promise<Result>
): Promise<Result> {
  const groupId = `${redriveGroupOf(queue)}.lock`
  const member = await ifAllowed(acquire(session, groupId, queue))
  if (member === undefined) {
    session.remark(
      `without the permission to read the group ${groupId}, this command cannot keep out a second redrive of ${queue}; do not start one now`
    )
    return work(() => Promise.resolve())
  }
  const released = new AbortController()
  const confirm = () => retry(session, () => heartbeat(session, member))
  const keep = async (): Promise<void> => {
    for (;;) {
      await session.pause(HEARTBEAT_MS, released.signal)
      if (released.signal.aborted) return
      await unlessFailed(heartbeat(session, member))
    }
  }
  const keeping = keep()
  try {
    return await work(confirm)
  } finally {
    released.abort()
    await keeping
    await unlessFailed(leave(session, member))
  }
}

async function acquire(session: Session, groupId: string, queue: string): Promise<Member> {
  const isTaken = (error: unknown): boolean =>
    error instanceof KafkaError && error.code === ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  const attempt = () => retry(session, () => join(session, groupId, SESSION_MS.short))
  return retry(session, attempt, { retryIf: isTaken }).catch((error: unknown) => {
    if (!isTaken(error)) throw error
    throw new ConflictError(`another redrive of ${queue} is running; try again when it has finished`)
  })
}

async function join(session: Session, groupId: string, sessionTimeoutMs: number): Promise<Member> {
  const coordinator = await session.cluster.coordinator(groupId, session.pause)
  const protocols = [{ name: session.newId(), metadata: Buffer.alloc(0) }]
  const timeouts = { sessionTimeoutMs, rebalanceTimeoutMs: sessionTimeoutMs }
  const request = { groupId, memberId: '', protocolType: REDRIVE_LOCK_PROTOCOL, protocols, ...timeouts }
  // Later versions need a second request to get a member id.
  const joined = await coordinator.request(JoinGroupApi, request, { max: 3, extraMs: sessionTimeoutMs })
  if (joined.errorCode === ErrorCode.INVALID_SESSION_TIMEOUT && sessionTimeoutMs === SESSION_MS.short)
    return join(session, groupId, SESSION_MS.usual)
  checked(joined.errorCode, `cannot lock the group ${groupId}`)
  const member = { groupId, memberId: joined.memberId, generationId: joined.generationId }
  // SyncGroup stores the membership, so that the lock survives a change of the coordinator.
  const synced = await coordinator.request(SyncGroupApi, { ...member, assignments: [] }, { max: 3 })
  checked(synced.errorCode, `cannot lock the group ${groupId}`)
  return member
}

async function heartbeat({ cluster, pause }: Session, member: Member): Promise<void> {
  const { errorCode } = await (await cluster.coordinator(member.groupId, pause)).request(HeartbeatApi, member)
  if (errorCode !== ErrorCode.UNKNOWN_MEMBER_ID && errorCode !== ErrorCode.ILLEGAL_GENERATION)
    return checked(errorCode, `cannot renew the lock on the group ${member.groupId}`)
  throw new ConflictError(
    'the redrive was held up for so long that it lost its lock; if another one ran meanwhile, the latest messages may have been sent twice'
  )
}

/** Also runs after Ctrl-C, so that the next run does not have to wait. */
function leave(session: Session, { groupId, memberId }: Member): Promise<void> {
  const brief = { ...session, stopping: neverAborted, retryTimeoutMs: LEAVE_TIMEOUT_MS }
  return withCoordinator(brief, groupId, async (coordinator) => {
    const { errorCode } = await coordinator.request(LeaveGroupApi, { groupId, memberId }, { max: 2 })
    checked(errorCode, `cannot unlock the group ${groupId}`)
  })
}
