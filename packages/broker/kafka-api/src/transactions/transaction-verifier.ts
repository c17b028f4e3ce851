import { NO_BROKER, type BrokerId, type Clock, groupBy, InTurns, type Logger, type Scheduler } from '@gregor/base'
import { internalTopics } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  AddPartitionsToTxnApi,
  type AddPartitionsToTxnResponse,
  type AddPartitionsToTxnTopicResult
} from '@gregor/protocol/messages/add-partitions-to-txn'
import { coordinatorPartition } from '../groups/coordinator-partition.ts'
import type { BrokerPort, MetadataSource, TransactionVerifier, TransactionWrite } from '../ports.ts'

/** The newest version for requests between brokers. */
const ADD_PARTITIONS_VERSION = 5

/** The most transactions in one request. */
const BATCH_MAX = 200

/**
 * Requests in flight to one coordinator. With only one, a transaction whose partition of the log is slow would delay all others.
 */
const UNDER_WAY_MAX = 4

export interface TransactionVerifierPorts {
  readonly metadata: MetadataSource
  readonly brokers: BrokerPort
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** How long to wait for a coordinator. */
  readonly timeoutMs: number
}

/** Asks the coordinator of a transactional id, which is the leader of its partition of __transaction_state. */
export function createTransactionVerifier(ports: TransactionVerifierPorts): TransactionVerifier {
  const coordinators = new Map<BrokerId, Questions>()
  return {
    verify: async (write) => {
      const { adds, partitions, transactionalId: key } = write
      const at = { topic: internalTopics.transactionState, key }
      const coordinator = coordinatorPartition(ports.metadata.image, at)?.leader ?? NO_BROKER
      if (coordinator === NO_BROKER) return partitions.map(() => clientCode(ErrorCode.COORDINATOR_NOT_AVAILABLE, adds))
      let questions = coordinators.get(coordinator)
      if (questions === undefined) coordinators.set(coordinator, (questions = new Questions(ports, coordinator)))
      const codeOf = await questions.ask(write)
      return partitions.map(({ topic, partition }) => clientCode(codeOf(topic, partition), adds))
    }
  }
}

type CodeOf = (topic: string, partition: number) => number

interface Question {
  readonly write: TransactionWrite
  readonly answer: (codeOf: CodeOf) => void
}

/**
 * Batches the questions for one coordinator: those of one turn of the event loop share a request, as do those that arrive while
 * enough requests are in flight. A thousand producers that write at once need only a few requests.
 */
class Questions {
  readonly #ports: TransactionVerifierPorts
  readonly #coordinator: BrokerId
  /** A response lets hundreds of producers go on, whose batches are appended then. */
  readonly #answers: InTurns<() => void>
  #waiting: Question[] = []
  #underWay = 0
  #deferred = false

  constructor(ports: TransactionVerifierPorts, coordinator: BrokerId) {
    this.#ports = ports
    this.#coordinator = coordinator
    this.#answers = new InTurns(ports, (answer) => answer())
  }

  ask(write: TransactionWrite): Promise<CodeOf> {
    return new Promise((resolve) => {
      this.#waiting.push({ write, answer: resolve })
      this.#sendLater()
    })
  }

  #sendLater(): void {
    if (this.#deferred || this.#waiting.length === 0 || this.#underWay === UNDER_WAY_MAX) return
    this.#deferred = true
    this.#ports.scheduler.defer(() => {
      this.#deferred = false
      void this.#send(this.#take())
    })
  }

  /** A request has each transactional id only once, because the response identifies transactions by it. */
  #take(): ReadonlyMap<string, Question> {
    const taken = new Map<string, Question>()
    const left: Question[] = []
    for (const question of this.#waiting) {
      const { transactionalId } = question.write
      if (taken.size < BATCH_MAX && !taken.has(transactionalId)) taken.set(transactionalId, question)
      else left.push(question)
    }
    this.#waiting = left
    return taken
  }

  async #send(questions: ReadonlyMap<string, Question>): Promise<void> {
    this.#underWay++
    this.#sendLater()
    const answers = await this.#askCoordinator([...questions.values()].map(({ write }) => write))
    this.#underWay--
    for (const [transactionalId, { answer }] of questions) this.#answers.add(() => answer(answers(transactionalId)))
    this.#sendLater()
  }

  async #askCoordinator(writes: readonly TransactionWrite[]): Promise<(transactionalId: string) => CodeOf> {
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
      return answered(response)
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

function answered({
  errorCode,
  resultsByTransaction
}: AddPartitionsToTxnResponse): (transactionalId: string) => CodeOf {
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

/** The error for the producer: temporary errors become NOT_ENOUGH_REPLICAS, which every producer retries. */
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
