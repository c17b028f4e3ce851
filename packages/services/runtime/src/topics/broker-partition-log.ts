import { asError } from '@gregor/base'
import { responseText, logPlace } from '@gregor/client'
import { storedBatchBytesMax } from '@gregor/config'
import { isReadOnly } from '@gregor/metadata'
import {
  type AbortedTransaction,
  createAbortedFilter,
  type Api,
  batchesOf,
  buildRecordBatch,
  ErrorCode,
  hasValidCrc,
  isControl,
  prepareZstd,
  ProtocolError,
  recordsOf
} from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { ServiceNode } from '../service-node.ts'
import { throwUnavailable, Unavailable } from '../unavailable.ts'
import type { InternalTopic } from './internal-topic.ts'
import { isSameTerm, type LoggedRecord, type PartitionLog, type Term, type TextRecord } from './partition-log.ts'

const LIST_OFFSETS_VERSION = 7
/** The first Produce and Fetch version that identifies topics by id. */
const TOPIC_IDS_VERSION = 13
const asConsumer = { replicaId: -1, isolationLevel: 1 }
const RESPONSE_TIMEOUT_MS = 3000
const APPEND_MS = 10_000
const FETCH_BYTES = 256 * 1024

/** Returns the error for a failed write. If the error code is retriable, the write may still be committed. */
type AppendError = (errorCode: number, problem: string) => Error

/** Accesses partition 0 through inter-broker requests, which do not compete with producers for request memory. */
export class BrokerPartitionLog implements PartitionLog {
  readonly #node: ServiceNode
  readonly #topic: InternalTopic
  readonly #appendError: AppendError

  constructor(node: ServiceNode, topic: InternalTopic, appendError: AppendError) {
    this.#node = node
    this.#topic = topic
    this.#appendError = appendError
  }

  async term(): Promise<Term | undefined> {
    if (!this.#topic.exists && !(await this.#topic.wasCreated().catch(throwUnavailable))) return undefined
    const term = this.#knownTerm()
    if (term === undefined || term.leader < 0) throw new Unavailable('it has no leader')
    return term
  }

  end(term: Term): Promise<number> {
    return this.#offsetAt(term, logPlace.latest)
  }

  async read(term: Term, offset: number, maxWaitMs: number): ReturnType<PartitionLog['read']> {
    const partitions = [
      { partition: 0, currentLeaderEpoch: term.epoch, fetchOffset: offset, partitionMaxBytes: FETCH_BYTES }
    ]
    const request = {
      ...asConsumer,
      maxWaitMs,
      minBytes: 1,
      maxBytes: FETCH_BYTES,
      topics: [{ topicId: term.topicId, partitions }]
    }
    const { responses } = await this.#request(term, FetchApi, {
      version: TOPIC_IDS_VERSION,
      request,
      deadlineMs: maxWaitMs + RESPONSE_TIMEOUT_MS
    })
    const response = responses[0]?.partitions[0]
    if (response?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      return { records: [], next: await this.#offsetAt(term, logPlace.earliest) }
    }
    const { records, abortedTransactions } = served(response)
    if (records === null || records.length === 0) return { records: [], next: offset }
    await prepareZstd()
    const next = ([...batchesOf(records)].at(-1)?.lastOffset ?? -1) + 1
    return { records: this.#recordsIn(records, offset, abortedTransactions ?? []), next }
  }

  async append(term: Term, records: readonly TextRecord[]): Promise<number> {
    const timestamp = this.#node.clock.wallMs()
    const batch = buildRecordBatch({
      records: records.map(({ key, value }) => ({
        key: Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
        timestamp
      }))
    })
    const topicData = [{ topicId: term.topicId, partitionData: [{ index: 0, records: batch }] }]
    const request = { transactionalId: null, acks: -1, timeoutMs: APPEND_MS, topicData }
    // A local request reaches the partition in the same event-loop iteration, so the term cannot end between this check
    // and the append.
    if (!isSameTerm(this.#knownTerm(), term)) throw new Unavailable('its leader has changed')
    const { responses } = await this.#request(term, ProduceApi, {
      version: TOPIC_IDS_VERSION,
      request,
      deadlineMs: APPEND_MS
    })
    const { errorCode, errorMessage, baseOffset } = responses[0]!.partitionResponses[0]!
    if (errorCode !== ErrorCode.NONE) throw this.#appendError(errorCode, responseText(errorCode, errorMessage))
    return baseOffset + records.length
  }

  #knownTerm(): Term | undefined {
    const { image } = this.#node.metadata
    const partition = image.topicByName(this.#topic.name)?.partitions[0]
    if (partition === undefined) return undefined
    const { topicId, leader, leaderEpoch: epoch } = partition
    return { topicId, leader, epoch, isMirror: isReadOnly(image.mirrors.get(topicId)) }
  }

  async #offsetAt(term: Term, timestamp: number): Promise<number> {
    const partitions = [{ partitionIndex: 0, currentLeaderEpoch: term.epoch, timestamp }]
    const request = {
      ...asConsumer,
      timeoutMs: RESPONSE_TIMEOUT_MS,
      topics: [{ name: this.#topic.name, partitions }]
    }
    const { topics } = await this.#request(term, ListOffsetsApi, {
      version: LIST_OFFSETS_VERSION,
      request,
      deadlineMs: RESPONSE_TIMEOUT_MS
    })
    return served(topics[0]?.partitions[0]).offset
  }

  #request<Request, RequestInput, Response, ResponseInput>(
    { leader }: Term,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    call: { readonly version: number; readonly request: RequestInput; readonly deadlineMs: number }
  ): Promise<Response> {
    return this.#node.brokers.ask(leader, api, call).catch((cause: unknown) => {
      throw new Unavailable(`its leader, broker ${leader}, did not respond (${asError(cause).message})`, { cause })
    })
  }

  *#recordsIn(bytes: Buffer, from: number, aborted: readonly AbortedTransaction[]): Generator<LoggedRecord> {
    const isAborted = createAbortedFilter(bytes, aborted)
    const decompressedBytesMax = storedBatchBytesMax(this.#node.config.values)
    for (const batch of batchesOf(bytes)) {
      // Do not skip a corrupt batch. Skipping it would lose records that another replica still has.
      if (!hasValidCrc(bytes, batch.position)) {
        throw new Unavailable(`its record batch at offset ${batch.baseOffset} does not match its checksum`)
      }
      if (isAborted(batch) || isControl(batch.attributes)) continue
      try {
        for (const { key, value, offset, timestamp } of recordsOf(bytes, {
          at: batch.position,
          decompressedBytesMax,
          skipsHeaders: true
        })) {
          if (offset >= from) yield { key: key?.toString() ?? '', value: value?.toString() ?? null, offset, timestamp }
        }
      } catch (error) {
        // The records may be valid, and a broker with more memory would apply them.
        if (error instanceof ProtocolError && error.code === ErrorCode.MESSAGE_TOO_LARGE) {
          throw new Unavailable(
            `its record batch at offset ${batch.baseOffset} decompresses to more than ${decompressedBytesMax} bytes. Raise gregor.memory.max.bytes to eight times the batch's decompressed size`
          )
        }
        const problem = asError(error).message
        this.#node.logger.warn({ offset: batch.baseOffset }, `skipping a batch of ${this.#topic.name}: ${problem}`)
      }
    }
  }
}

function served<Output extends { readonly errorCode: number }>(response: Output | undefined): Output {
  if (response?.errorCode === ErrorCode.NONE) return response
  throw new Unavailable(responseText(response?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR))
}
