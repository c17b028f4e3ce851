import { err, type LeaderEpoch, ok, type Result } from '@gregor/base'
import type { SharePartitionKey } from '@gregor/coordinator'
import { COPIED_QUEUE, ErrorCode } from '@gregor/protocol'
import { type AcknowledgementBatch, invalid, readAcknowledgements, type Refusal } from './core/acknowledgements.ts'
import type { AcquiredRange } from './core/delivery.ts'
import { savesDeliveries } from './core/rules.ts'
import { notHeld } from './core/share-state.ts'
import { holdUpOf } from './hold-up.ts'
import { type FetchLimits, ShareFetch } from './share-fetch.ts'
import type { SharePartition } from './share-partition.ts'
import { refusalWhileOff, type SharePartitionManager } from './share-partition-manager.ts'
import { nameOf, type ShareSession, type TopicPartition } from './share-session.ts'
import { type Member, SessionEpoch } from './share-sessions.ts'

interface RequestedPartition extends TopicPartition {
  readonly acknowledgementBatches: readonly AcknowledgementBatch[]
}

export interface AcknowledgeRequest extends Member {
  readonly epoch: number
  readonly isRenewAck: boolean
  readonly partitions: readonly RequestedPartition[]
  /** Returns an error if the member is not allowed to read the partition. Otherwise returns undefined. */
  readonly refusalOf: (partition: TopicPartition) => Refusal | undefined
}

export interface FetchRequest extends AcknowledgeRequest {
  readonly forgotten: readonly TopicPartition[]
  readonly limits: FetchLimits
}

export interface PartitionResponse extends TopicPartition {
  acknowledgeRefusal?: Refusal | undefined
  fetchRefusal?: Refusal
  /** Why the fetch returned no records even though the partition may have some. */
  holdUp?: string
  /** The leader epoch in which this broker started serving the group. */
  leaderEpoch?: LeaderEpoch | undefined
  /** Each buffer holds a sequence of complete batches. */
  batches?: readonly Buffer[]
  acquired?: readonly AcquiredRange[]
}

/** An error here applies to the entire request. */
export type ShareResponse = Result<
  { readonly partitions: readonly PartitionResponse[]; readonly lockMs: number },
  Refusal
>

/** As in Kafka, this is the length of a uuid with dashes. */
const MEMBER_ID_LENGTH_MAX = 36
/** The maximum number of unknown partitions in a session. Some are allowed because the broker's metadata may lag. */
const UNKNOWN_PARTITIONS_MAX = 1000

export async function acknowledge(manager: SharePartitionManager, request: AcknowledgeRequest): Promise<ShareResponse> {
  const session =
    request.epoch === SessionEpoch.initial
      ? err(checkMember(manager, request) ?? cannotOpen)
      : continueSession(manager, request)
  if (!session.ok) return session
  const responses = new Responses(manager, request.groupId)
  await acknowledgeAll(manager, session.value, request, responses)
  return responses.done()
}

/** Acknowledgements are applied first, so that any records they free up can be returned in the same response. */
export async function fetch(manager: SharePartitionManager, request: FetchRequest): Promise<ShareResponse> {
  const { epoch, limits } = request
  const found = epoch === SessionEpoch.initial ? openSession(manager, request) : continueSession(manager, request)
  if (!found.ok) {
    // Delay the error, because the client would otherwise retry immediately.
    if (found.error.errorCode === ErrorCode.SHARE_SESSION_LIMIT_REACHED) await waitOut(manager, request)
    return found
  }
  const session = found.value
  const refusal = updateSession(manager, session, request)
  if (refusal !== undefined) return err(refusal)
  const responses = new Responses(manager, request.groupId)
  await acknowledgeAll(manager, session, request, responses)
  if (epoch !== SessionEpoch.final && !request.isRenewAck && limits.maxRecords > 0)
    await fetchAll(manager, session, request, responses)
  return responses.done()
}

const cannotOpen: Refusal = {
  errorCode: ErrorCode.INVALID_SHARE_SESSION_EPOCH,
  errorMessage: 'Only a ShareFetch can open a share session'
}

function checkMember(manager: SharePartitionManager, { groupId, holder: { memberId } }: Member): Refusal | undefined {
  if (!manager.isOn) return refusalWhileOff
  if (groupId === '') return invalid('The request must specify a share group')
  if (memberId === '' || memberId.length > MEMBER_ID_LENGTH_MAX) {
    return invalid(`A member id must have 1 to ${MEMBER_ID_LENGTH_MAX} characters`)
  }
  return undefined
}

function openSession(manager: SharePartitionManager, request: FetchRequest): Result<ShareSession, Refusal> {
  const refusal = checkMember(manager, request)
  if (refusal !== undefined) return err(refusal)
  if (request.partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)) {
    return err(invalid('The ShareFetch that opens a share session cannot acknowledge records'))
  }
  return manager.sessions.open(request, manager.ports.settings()['group.share.max.share.sessions'])
}

function continueSession(manager: SharePartitionManager, request: AcknowledgeRequest): Result<ShareSession, Refusal> {
  const refusal = checkMember(manager, request)
  return refusal === undefined ? manager.sessions.next(request, request.epoch) : err(refusal)
}

function updateSession(
  manager: SharePartitionManager,
  session: ShareSession,
  request: FetchRequest
): Refusal | undefined {
  const sizeBefore = session.partitions.size
  for (const partition of request.partitions) session.add(partition)
  const hasGrown = session.partitions.size > sizeBefore
  for (const partition of request.forgotten) session.forget(partition)
  if (!hasGrown || session.partitions.size <= UNKNOWN_PARTITIONS_MAX) return undefined
  const { image } = manager.ports.metadata
  const unknown = [...session.partitions.values()].filter(
    ({ topicId, partition }) => image.partition(topicId, partition) === undefined
  )
  if (unknown.length <= UNKNOWN_PARTITIONS_MAX) return undefined
  manager.sessions.close(session)
  return invalid(`The share session was closed because ${unknown.length} of its partitions do not exist`)
}

/** Resolves once the acknowledgements are saved. A session's last request also releases unacknowledged records. */
async function acknowledgeAll(
  manager: SharePartitionManager,
  session: ShareSession,
  request: AcknowledgeRequest,
  responses: Responses
): Promise<void> {
  const saves = request.partitions
    .filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
    .map(async (requested) => {
      const response = responses.of(requested)
      const refusal = request.refusalOf(requested) ?? (await acknowledgeOne(manager, session, request, requested))
      response.acknowledgeRefusal ??= refusal
    })
  if (request.epoch === SessionEpoch.final) manager.sessions.close(session, { isOrderly: true })
  await Promise.all(saves)
}

function acknowledgeOne(
  manager: SharePartitionManager,
  session: ShareSession,
  { groupId, holder, isRenewAck }: AcknowledgeRequest,
  { topicId, partition, acknowledgementBatches }: RequestedPartition
): Promise<Refusal | undefined> {
  const read = readAcknowledgements(acknowledgementBatches, isRenewAck)
  if (!read.ok) return Promise.resolve(read.error)
  const key = { groupId, topicId, partition }
  const found = manager.find(key) ?? openForInheritedLocks(manager, key)
  if (found !== undefined) {
    // A renewal may take over a lock that a previous leader granted. That lock must be released when this session ends.
    if (isRenewAck) session.hold(found)
    return found.acknowledge(holder, read.value)
  }
  const log = manager.findLog(key)
  return Promise.resolve(log.ok ? notHeld(read.value[0]!.firstOffset) : log.error)
}

/**
 * If the group's deliveries are saved, a member may still hold a lock from a previous leader even though it has not fetched
 * from this leader yet.
 */
function openForInheritedLocks(manager: SharePartitionManager, key: SharePartitionKey): SharePartition | undefined {
  const opened = savesDeliveries(manager.rulesOf(key.groupId)) ? manager.open(key) : undefined
  if (opened?.ok !== true) return undefined
  // Join and then leave immediately, which starts the partition's idle timer.
  opened.value.join()
  opened.value.leave()
  return opened.value
}

async function fetchAll(
  manager: SharePartitionManager,
  session: ShareSession,
  request: FetchRequest,
  responses: Responses
): Promise<void> {
  let { limits } = request
  const allowed = [...session.partitions.values()].filter((entry) => {
    const refusal = request.refusalOf(entry)
    if (refusal !== undefined) responses.of(entry).fetchRefusal = refusal
    return refusal === undefined
  })
  // If any partition has an error, respond without waiting.
  if (allowed.length < session.partitions.size) limits = { ...limits, deadlineMs: -Infinity }
  const entries = allowed.filter((entry) => {
    const key = { groupId: session.groupId, topicId: entry.topicId, partition: entry.partition }
    const isCopied = manager.isCopied(key) && manager.findLog(key).ok
    if (isCopied) responses.of(entry).holdUp = COPIED_QUEUE
    return !isCopied
  })
  if (entries.length === 0 && allowed.length > 0) return waitOut(manager, { ...request, limits })
  const priority = manager.rulesOf(session.groupId).config['share.topic.priority']
  const { ports, open } = manager
  const { delivered, refused } = await new ShareFetch({
    ports,
    session,
    entries,
    limits,
    priority,
    open,
    onGone: request.onGone
  }).run()
  if (delivered.size === 0)
    for (const entry of entries) {
      const holdUp = entry.joined && holdUpOf(entry.joined)
      if (holdUp !== undefined) responses.of(entry).holdUp = holdUp
    }
  for (const [entry, refusal] of refused) responses.of(entry).fetchRefusal = refusal
  for (const [{ key, leaderEpoch }, { batches, acquired }] of delivered) {
    const response = Object.assign(responses.of(key), { batches, acquired, leaderEpoch })
    // Omit the error, because clients discard the records of a partition that has an error. The next fetch will report
    // the error.
    delete response.fetchRefusal
  }
}

function waitOut(
  { ports: { clock, scheduler } }: SharePartitionManager,
  { limits, onGone }: FetchRequest
): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel()
      release()
      resolve()
    }
    const timer = scheduler.after(Math.max(0, limits.deadlineMs - clock.monotonicMs()), end)
    const release = onGone(end)
  })
}

/** Collects the per-partition results of a response. Omits partitions that have nothing to report. */
class Responses {
  readonly #manager: SharePartitionManager
  readonly #groupId: string
  readonly #responses = new Map<string, PartitionResponse>()

  constructor(manager: SharePartitionManager, groupId: string) {
    this.#manager = manager
    this.#groupId = groupId
  }

  of({ topicId, partition }: TopicPartition): PartitionResponse {
    const name = nameOf({ topicId, partition })
    const known = this.#responses.get(name)
    if (known !== undefined) return known
    const leaderEpoch = this.#manager.find({ groupId: this.#groupId, topicId, partition })?.leaderEpoch
    const response = { topicId, partition, leaderEpoch }
    this.#responses.set(name, response)
    return response
  }

  done(): ShareResponse {
    const lockMs = this.#manager.rulesOf(this.#groupId).config['share.record.lock.duration.ms']
    return ok({ partitions: [...this.#responses.values()], lockMs })
  }
}
