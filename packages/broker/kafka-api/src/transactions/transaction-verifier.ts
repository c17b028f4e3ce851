import {
  NO_BROKER,
  type BrokerId,
  type Clock,
  groupBy,
  TimeSlicedQueue,
  type Logger,
  type Scheduler
} from '@gregor/base'
import { internalTopics } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  AddPartitionsToTxnApi,
  type AddPartitionsToTxnResponse,
  type AddPartitionsToTxnTopicResult
} from '@gregor/protocol/messages/add-partitions-to-txn'
import { coordinatorPartition } from '../groups/coordinator-partition.ts'
import type { TopicCreator } from '../metadata/topic-creator.ts'
import type { BrokerPort, MetadataSource, TransactionVerifier, TransactionWrite } from '../ports.ts'
import { brokerConnection } from '../requests/request-context.ts'

/** The newest version of AddPartitionsToTxn. Brokers use this version for requests to each other. */
const ADD_PARTITIONS_VERSION = 5

/** The maximum number of transactions per request. */
export const BATCH_MAX = 200

/** The in-flight request limit per coordinator. If it were 1, one slow log partition would delay all transactions. */
export const IN_FLIGHT_MAX = 4

export interface TransactionVerifierPorts {
  readonly metadata: MetadataSource
  readonly brokers: BrokerPort
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly timeoutMs: number
  readonly topicCreator: TopicCreator
}

/** A transactional id's coordinator is the leader of its partition of __transaction_state. */
export function createTransactionVerifier(ports: TransactionVerifierPorts): TransactionVerifier {
  const coordinators = new Map<BrokerId, VerificationQueue>()
  return {
    verify: async (write) => {
      const { adds, partitions, transactionalId: key } = write
      const at = { topic: internalTopics.transactionState, key }
      // A producer that has moved here from another cluster writes before it looks for a coordinator, and would retry
      // for ever if nothing created the topic.
      if (ports.metadata.image.topicByName(at.topic) === undefined)
        await ports.topicCreator.create([at.topic], { connection: brokerConnection, clientId: '' })
      const coordinator = coordinatorPartition(ports.metadata.image, at)?.leader ?? NO_BROKER
      if (coordinator === NO_BROKER) return partitions.map(() => clientCode(ErrorCode.COORDINATOR_NOT_AVAILABLE, adds))
      let queries = coordinators.get(coordinator)
      if (queries === undefined) coordinators.set(coordinator, (queries = new VerificationQueue(ports, coordinator)))
      const codeOf = await queries.add(write)
      return partitions.map(({ topic, partition }) => clientCode(codeOf(topic, partition), adds))
    }
  }
}

type CodeOf = (topic: string, partition: number) => number

interface Query {
  readonly write: TransactionWrite
  readonly resolve: (codeOf: CodeOf) => void
}

/**
 * Batches the queries for one coordinator. Queries go into the same request if they are made in the same event-loop
 * iteration, or if they queue up while too many requests are in flight. As a result, a thousand concurrent producers
 * need only a few requests.
 */
class VerificationQueue {
  readonly #ports: TransactionVerifierPorts
  readonly #coordinator: BrokerId
  /** One response can unblock hundreds of producers, so their appends are time-sliced. */
  readonly #responses: TimeSlicedQueue<() => void>
  #waiting: Query[] = []
  #inFlight = 0
  #deferred = false

  constructor(ports: TransactionVerifierPorts, coordinator: BrokerId) {
    this.#ports = ports
    this.#coordinator = coordinator
    this.#responses = new TimeSlicedQueue(ports, (resolve) => resolve())
  }

  add(write: TransactionWrite): Promise<CodeOf> {
    return new Promise((resolve) => {
      this.#waiting.push({ write, resolve })
      this.#sendLater()
    })
  }

  #sendLater(): void {
    if (this.#deferred || this.#waiting.length === 0 || this.#inFlight === IN_FLIGHT_MAX) return
    this.#deferred = true
    this.#ports.scheduler.defer(() => {
      this.#deferred = false
      void this.#send(this.#take())
    })
  }

  /** A request contains each transactional id at most once, because the response is keyed by that id. */
  #take(): ReadonlyMap<string, Query> {
    const taken = new Map<string, Query>()
    const left: Query[] = []
    for (const query of this.#waiting) {
      const { transactionalId } = query.write
      if (taken.size < BATCH_MAX && !taken.has(transactionalId)) taken.set(transactionalId, query)
      else left.push(query)
    }
    this.#waiting = left
    return taken
  }

  async #send(queries: ReadonlyMap<string, Query>): Promise<void> {
    this.#inFlight++
    this.#sendLater()
    const responses = await this.#queryCoordinator([...queries.values()].map(({ write }) => write))
    this.#inFlight--
    for (const [transactionalId, { resolve }] of queries) this.#responses.add(() => resolve(responses(transactionalId)))
    this.#sendLater()
  }

  async #queryCoordinator(writes: readonly TransactionWrite[]): Promise<(transactionalId: string) => CodeOf> {
    const { brokers, logger, timeoutMs } = this.#ports
    const transactions = writes.map(({ transactionalId, producerId, producerEpoch, adds, partitions }) => ({
      transactionalId,
      producerId,
      producerEpoch,
      verifyOnly: !adds,
      topics: topicsOf(partitions)
    }))
    try {
      const response = await brokers.ask(this.#coordinator, AddPartitionsToTxnApi, {
        version: ADD_PARTITIONS_VERSION,
        request: { transactions },
        deadlineMs: timeoutMs
      })
      return codesByTransaction(response)
    } catch (error) {
      const fields = { coordinator: this.#coordinator, transactions: writes.length, err: error }
      logger.debug(fields, 'A transaction coordinator did not respond')
      return () => () => ErrorCode.COORDINATOR_NOT_AVAILABLE
    }
  }
}

function topicsOf(partitions: TransactionWrite['partitions']): { name: string; partitions: number[] }[] {
  const topics = groupBy(partitions, ({ topic }) => topic)
  return Array.from(topics, ([name, all]) => ({ name, partitions: all.map(({ partition }) => partition) }))
}

function codesByTransaction(response: AddPartitionsToTxnResponse): (transactionalId: string) => CodeOf {
  const { errorCode, resultsByTransaction } = response
  const missing = errorCode === ErrorCode.NONE ? ErrorCode.UNKNOWN_SERVER_ERROR : errorCode
  const results = new Map(resultsByTransaction.map((result) => [result.transactionalId, result.topicResults]))
  return (transactionalId) => {
    const codes = codesOf(results.get(transactionalId) ?? [])
    return (topic, partition) => codes.get(`${topic} ${partition}`) ?? missing
  }
}

function codesOf(topicResults: readonly AddPartitionsToTxnTopicResult[]): ReadonlyMap<string, number> {
  const codes = new Map<string, number>()
  for (const { name, resultsByPartition } of topicResults) {
    for (const { partitionIndex, partitionErrorCode } of resultsByPartition) {
      codes.set(`${name} ${partitionIndex}`, partitionErrorCode)
    }
  }
  return codes
}

/** Translates an error for the producer. Temporary errors become NOT_ENOUGH_REPLICAS, which all producers retry. */
function clientCode(errorCode: number, adds: boolean): number {
  switch (errorCode) {
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.NOT_COORDINATOR:
      return ErrorCode.NOT_ENOUGH_REPLICAS
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      return adds ? errorCode : ErrorCode.NOT_ENOUGH_REPLICAS
    case ErrorCode.PRODUCER_FENCED:
      return ErrorCode.INVALID_PRODUCER_EPOCH
    default:
      return errorCode
  }
}
