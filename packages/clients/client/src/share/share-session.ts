import { groupBy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { ShareAcknowledgeApi, type ShareAcknowledgeResponse } from '@gregor/protocol/messages/share-acknowledge'
import { ShareFetchApi, type ShareFetchResponse } from '@gregor/protocol/messages/share-fetch'
import { KafkaError } from '../errors.ts'
import { checked } from '../checked.ts'
import type { Connection } from '../connection.ts'
import type { SharePartition } from './deliveries.ts'
import type { RecordPlace } from './locks.ts'

const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4, return: 2 } as const

export interface Acknowledgement extends RecordPlace {
  readonly type: keyof typeof acknowledgeTypes
  readonly errorText?: string | undefined
}

export interface FetchLimits {
  readonly recordsMax: number
  readonly bytesMax: number
  readonly waitMs: number
}

export interface MemberName {
  readonly groupId: string
  readonly memberId: string
}

/** The leader acquires no more than `maxRecords`, even if it has to split a batch (KIP-1206). */
const RECORD_LIMIT_MODE = 1
/** The first version that supports record-limit mode and lock renewal. */
const versions = { min: 2 }
const CLOSING_EPOCH = -1

/**
 * A share session with one leader. The session handles one request at a time and lasts as long as its connection. A
 * request-level failure closes both the session and the connection, because the next session epoch is no longer known.
 * When that happens, the leader releases the member's locks.
 */
export class ShareSession {
  readonly #connection: Connection
  readonly #member: MemberName
  #epoch = 0
  #partitions: readonly SharePartition[] = []

  constructor(connection: Connection, member: MemberName) {
    this.#connection = connection
    this.#member = member
  }

  get open(): boolean {
    return this.#connection.open
  }

  /** The request is incremental. It lists only the partitions that are added to or removed from the session. */
  async fetch(partitions: readonly SharePartition[], limits: FetchLimits): Promise<ShareFetchResponse> {
    const before = this.#partitions
    this.#partitions = partitions
    const message = {
      ...this.#next(),
      maxWaitMs: limits.waitMs,
      minBytes: 1,
      maxBytes: limits.bytesMax,
      maxRecords: limits.recordsMax,
      batchSize: limits.recordsMax,
      shareAcquireMode: RECORD_LIMIT_MODE,
      topics: byTopicId(without(partitions, before), (own) =>
        own.map(({ partition }) => ({ partitionIndex: partition, acknowledgementBatches: [] }))
      ),
      forgottenTopicsData: byTopicId(without(before, partitions), (own) => own.map(({ partition }) => partition))
    }
    return this.#checkResponse(
      this.#connection.request(ShareFetchApi, message, { ...versions, extraMs: limits.waitMs })
    )
  }

  /** Each offset may appear only once. */
  async acknowledge(acknowledgements: readonly Acknowledgement[]): Promise<ShareAcknowledgeResponse> {
    const message = {
      ...this.#next(),
      isRenewAck: acknowledgements.some(({ type }) => type === 'renew'),
      topics: byTopicId(acknowledgements, (ofTopic) =>
        Array.from(
          groupBy(ofTopic, ({ partition }) => partition),
          ([partitionIndex, own]) => ({ partitionIndex, acknowledgementBatches: batchesFor(own) })
        )
      )
    }
    return this.#checkResponse(this.#connection.request(ShareAcknowledgeApi, message, versions))
  }

  /** Ignores request failures, because closing the connection also ends the session. */
  async close(): Promise<void> {
    const message = { ...this.#member, shareSessionEpoch: CLOSING_EPOCH, topics: [] }
    try {
      if (this.open && this.#epoch > 0) await this.#connection.request(ShareAcknowledgeApi, message, versions)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    } finally {
      this.#connection.close()
    }
  }

  #next(): MemberName & { readonly shareSessionEpoch: number } {
    const shareSessionEpoch = this.#epoch
    this.#epoch = shareSessionEpoch === 0x7fff_ffff ? 1 : shareSessionEpoch + 1
    return { ...this.#member, shareSessionEpoch }
  }

  async #checkResponse<Result extends ShareFetchResponse | ShareAcknowledgeResponse>(
    pending: Promise<Result>
  ): Promise<Result> {
    try {
      const response = await pending
      checked(response.errorCode, `group ${this.#member.groupId}`, response.errorMessage)
      return response
    } catch (error) {
      // If the connection is still open, the request was never sent. This happens when the broker does not support the
      // version of the request.
      const isUnsupported = error instanceof KafkaError && error.code === undefined && this.open
      this.#connection.close()
      throw isUnsupported ? new KafkaError(error.message, { code: ErrorCode.UNSUPPORTED_VERSION }) : error
    }
  }
}

function byTopicId<Item extends SharePartition, Part>(
  items: readonly Item[],
  partitionsOf: (own: readonly Item[]) => Part[]
): { readonly topicId: string; readonly partitions: Part[] }[] {
  const topics = groupBy(items, ({ topicId }) => topicId)
  return Array.from(topics, ([topicId, own]) => ({ topicId, partitions: partitionsOf(own) }))
}

function without(all: readonly SharePartition[], others: readonly SharePartition[]): SharePartition[] {
  if (all === others) return []
  const keys = new Set(others.map(({ topicId, partition }) => `${topicId}:${partition}`))
  return all.filter(({ topicId, partition }) => !keys.has(`${topicId}:${partition}`))
}

/** Merges the acknowledgements into ascending offset ranges, each with a single type and error text. */
function batchesFor(acknowledgements: readonly Acknowledgement[]) {
  const batches: {
    firstOffset: number
    lastOffset: number
    acknowledgeTypes: number[]
    errorText: string | null
    isUndelivered: boolean
  }[] = []
  for (const { offset, type, errorText = null } of acknowledgements.toSorted((a, b) => a.offset - b.offset)) {
    const last = batches.at(-1)
    const isUndelivered = type === 'return'
    const isAlike =
      last?.acknowledgeTypes[0] === acknowledgeTypes[type] &&
      last.errorText === errorText &&
      last.isUndelivered === isUndelivered
    if (isAlike && last.lastOffset === offset - 1) last.lastOffset = offset
    else
      batches.push({
        firstOffset: offset,
        lastOffset: offset,
        acknowledgeTypes: [acknowledgeTypes[type]],
        errorText,
        isUndelivered
      })
  }
  return batches
}
