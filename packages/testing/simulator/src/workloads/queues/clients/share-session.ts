import { batchesOf, ErrorCode, type KafkaRecord, recordsOf } from '@gregor/protocol'
import { ShareAcknowledgeApi } from '@gregor/protocol/messages/share-acknowledge'
import { type PartitionData, ShareFetchApi } from '@gregor/protocol/messages/share-fetch'
import { Violation } from '../../../types.ts'
import type { ClientProcess } from '../../client/client-process.ts'
import { validPrefix } from '../../client/valid-prefix.ts'
import { checkCode } from '../../history/codes.ts'
import type { CompletedFetch, QueueHistory } from '../history.ts'
import { type QueueEnvironment, queueTopics } from '../settings.ts'
import { type Decision, type Held, SentAcknowledgements } from './acknowledgements.ts'
import type { Membership } from './membership.ts'

export interface FetchSettings {
  /** The version of ShareFetch and ShareAcknowledge. */
  readonly version: number
  /** Whether to use the `record_limit` acquire mode of version 2 (KIP-1206). */
  readonly exact: boolean
  readonly maxRecords: number
  readonly maxBytes: number
  readonly maxWaitMs: number
}

export interface SessionOptions {
  readonly nodeId: number
  readonly member: Pick<Membership, 'groupId' | 'memberId'>
  readonly fetchSettings: FetchSettings
  readonly histories: readonly QueueHistory[]
  readonly onStep: QueueEnvironment['onStep']
}

const CLOSING = -1
/** A ShareFetch that renews locks must not request records (KIP-1222). */
const NO_RECORDS = { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0, batchSize: 0 }
export const DECOMPRESSED_BYTES_MAX = 1 << 20

/** A worker's share session with one broker. It sends one request at a time and logs each request in the history. */
export class ShareSession {
  aliveUntilMs = 0
  /** True if the broker has dropped the session or may have dropped it. */
  isBroken = false
  /** Whether any partition in the last fetch had an error. */
  hasErrors = false
  readonly #process: ClientProcess
  readonly #options: SessionOptions
  #epoch = 0
  #partitions: readonly number[] = []

  constructor(process: ClientProcess, options: SessionOptions) {
    this.#process = process
    this.#options = options
  }

  /** Fetches from these partitions and includes the acknowledgements. A request that renews a lock returns no data. */
  async fetch(wanted: readonly number[], decisions: readonly Decision[]): Promise<Held[]> {
    const { nodeId, fetchSettings, histories, onStep } = this.#options
    const requestedMs = this.#nowMs
    const sent = this.#send(decisions)
    const isRenewAck = renews(decisions)
    const message = { ...this.#fetchMessage(wanted, sent), isRenewAck, ...(isRenewAck && NO_RECORDS) }
    const fetched = isRenewAck ? [] : this.#partitions.map((partition) => histories[partition]!)
    for (const history of fetched) history.unansweredFetches++
    this.hasErrors = false
    onStep('fetch', nodeId)
    const response = await this.#process.ask(nodeId, { api: ShareFetchApi, version: fetchSettings.version, message })
    if (response !== undefined) for (const history of fetched) history.unansweredFetches--
    if (!this.#isAnswered(response, requestedMs)) return []
    const fetch = { worker: this.#process.name, nodeId, requestedMs, respondedMs: this.#nowMs, session: this }
    const held = response.responses.flatMap(({ partitions }) =>
      partitions.flatMap((data) => {
        this.#takeOutcome(sent, { ...data, errorCode: data.acknowledgeErrorCode })
        // Count this as an unanswered fetch. A deposed leader returns no records to a key-ordered group, even though it
        // may already have persisted their delivery.
        const history = histories[data.partitionIndex]!
        if (data.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && history.group.orderedByKey)
          history.unansweredFetches++
        return this.#takeRecords(data, fetch)
      })
    )
    if (fetchSettings.exact && held.length > message.maxRecords) {
      throw new Violation('Q8', `${fetch.worker} requested ${message.maxRecords} records and got ${held.length}`)
    }
    if (held.length > 0) onStep('delivered', nodeId)
    return held
  }

  acknowledge(decisions: readonly Decision[]): Promise<void> {
    return this.#acknowledge(decisions, this.#epoch++)
  }

  /** Closes the session. The broker releases any records that this request does not acknowledge. */
  async close(decisions: readonly Decision[]): Promise<void> {
    if (this.#epoch > 0) await this.#acknowledge(decisions, CLOSING)
  }

  async #acknowledge(decisions: readonly Decision[], shareSessionEpoch: number): Promise<void> {
    const { nodeId, fetchSettings } = this.#options
    const requestedMs = this.#nowMs
    const sent = this.#send(decisions)
    const topics = this.#topicsOf(sent.partitions, sent)
    const message = { ...this.#identity, shareSessionEpoch, isRenewAck: renews(decisions), topics }
    const response = await this.#process.ask(nodeId, {
      api: ShareAcknowledgeApi,
      version: fetchSettings.version,
      message
    })
    if (!this.#isAnswered(response, requestedMs)) return
    for (const { partitions } of response.responses) for (const data of partitions) this.#takeOutcome(sent, data)
  }

  #send(decisions: readonly Decision[]): SentAcknowledgements {
    const { nodeId, onStep } = this.#options
    if (decisions.length > 0) onStep('acknowledge', nodeId)
    if (decisions.some(({ verdict }) => verdict === 'reject')) onStep('reject', nodeId)
    return new SentAcknowledgements(decisions, this.#nowMs)
  }

  /**
   * The request includes a partition only if the partition is being added to the session, is being removed from it, or
   * has records to acknowledge.
   */
  #fetchMessage(wanted: readonly number[], sent: SentAcknowledgements) {
    const { exact, maxRecords, maxBytes, maxWaitMs } = this.#options.fetchSettings
    const before = this.#partitions
    this.#partitions = [...new Set([...wanted, ...sent.partitions])]
    const named = this.#partitions.filter((one) => !before.includes(one) || sent.partitions.includes(one))
    const partitions = before.filter((one) => !this.#partitions.includes(one))
    return {
      ...this.#identity,
      shareSessionEpoch: this.#epoch++,
      maxWaitMs,
      minBytes: 1,
      maxBytes,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: exact ? 1 : 0,
      topics: this.#topicsOf(named, sent),
      forgottenTopicsData: partitions.length === 0 ? [] : [{ topicId: this.#topicId, partitions }]
    }
  }

  #topicsOf(indexes: readonly number[], sent: SentAcknowledgements) {
    const partitions = indexes.map((index) => ({
      partitionIndex: index,
      acknowledgementBatches: sent.batchesOf(index)
    }))
    return partitions.length === 0 ? [] : [{ topicId: this.#topicId, partitions }]
  }

  #isAnswered<Response extends { readonly errorCode: number }>(
    response: Response | undefined,
    requestedMs: number
  ): response is Response {
    if (response !== undefined) checkCode('ShareSession', response.errorCode, this.#process.name)
    if (response?.errorCode === ErrorCode.NONE) this.aliveUntilMs = requestedMs
    else this.isBroken = true
    return !this.isBroken
  }

  #takeOutcome(sent: SentAcknowledgements, data: Pick<PartitionData, 'partitionIndex' | 'errorCode'>): void {
    const { partitionIndex, errorCode } = data
    const { nodeId, onStep } = this.#options
    checkCode('ShareAcknowledge', errorCode, `${this.#process.name}, partition ${partitionIndex}`)
    if (sent.answer(partitionIndex, errorCode, this.#nowMs)) onStep('confirmed', nodeId)
  }

  #takeRecords(data: PartitionData, fetch: CompletedFetch): Held[] {
    const { partitionIndex: partition, errorCode, currentLeader, acquiredRecords } = data
    checkCode('ShareFetch', errorCode, `${fetch.worker}, partition ${partition}`)
    if (errorCode !== ErrorCode.NONE) {
      if (currentLeader.leaderId > 0) this.#process.client.view.hint(queueTopics.jobs, partition, currentLeader)
      this.hasErrors = true
    }
    const history = this.#options.histories[partition]!
    const { records, isWhole } = recordsIn(data.records)
    const held: Held[] = []
    for (const { firstOffset, lastOffset, deliveryCount: count } of acquiredRecords) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const record = records.get(offset)
        if (record === undefined && isWhole) {
          throw history.violation('Q8', `${fetch.worker} acquired offset ${offset} without a record`)
        }
        const delivery = { offset, count, leaderEpoch: currentLeader.leaderEpoch, fetch, record, acknowledgements: [] }
        history.round.deliveries.push(delivery)
        held.push({ partition, delivery })
      }
    }
    return held
  }

  get #identity(): SessionOptions['member'] {
    const { groupId, memberId } = this.#options.member
    return { groupId, memberId }
  }

  get #topicId(): string {
    return this.#process.client.view.topicId(queueTopics.jobs)
  }

  get #nowMs(): number {
    return this.#process.world.clock.wallMs()
  }
}

const renews = (decisions: readonly Decision[]): boolean => decisions.some(({ verdict }) => verdict === 'renew')

function recordsIn(batches: Buffer): { readonly records: Map<number, KafkaRecord>; readonly isWhole: boolean } {
  const good = validPrefix(batches)
  const records = new Map<number, KafkaRecord>()
  for (const { position: at } of batchesOf(good)) {
    for (const record of recordsOf(good, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX })) {
      records.set(record.offset, record)
    }
  }
  return { records, isWhole: good.length === batches.length }
}
