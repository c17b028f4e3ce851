import { groupBy } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { ProduceApi, type PartitionProduceResponse } from '@gregor/protocol/messages/produce'
import { checkCode } from '../history/codes.ts'
import { describeSend, type Send } from '../history/sends.ts'
import type { ProducerState, Step } from './producer-state.ts'
import { describeTransaction, type ProducerIdentity, type Transaction, type TransactionalSend } from './transaction.ts'
import type { TransactionLog } from './transaction-log.ts'

/** Record values. Each batch in a run has different values. */
export type NewValues = readonly string[]

const BROKER_TIMEOUT_MS = 1500
const NO_LEADER = -1

export function makeBatch(
  { process, history, options: { labels } }: ProducerState,
  options: {
    readonly transaction: Transaction
    readonly log: TransactionLog
    readonly values: NewValues
    readonly baseSequence: number
  }
): TransactionalSend {
  const { transaction, log, values, baseSequence } = options
  const timestamp = Math.max(0, Math.floor(process.world.clock.wallMs()))
  const records = values.map((value) => ({
    key: null,
    ...labels?.(),
    value: Buffer.from(`${transaction.id} ${process.name} ${value}`),
    timestamp
  }))
  const bytes = buildRecordBatch({ records, ...transaction.identity, baseSequence, transactional: true })
  const { length: recordCount } = values
  const producer = `${transaction.transactionalId} (${process.name})`
  const send = log.begin({ producer, number: log.sends.length, kind: 'idempotent', bytes, recordCount })
  history.added(transaction, log, send)
  return { log, send }
}

/** Sends at most one batch per partition. Retries until all are acknowledged or the transaction cannot continue. */
export async function sendAll(
  client: ProducerState,
  transaction: Transaction,
  batches: readonly TransactionalSend[]
): Promise<Step> {
  const { process, options } = client
  const { view } = process.client
  const deadlineMs = process.nowMs + options.deliveryTimeoutMs
  // The first attempt may have arrived before the producer was fenced. In that case, the leader acknowledges a retry as
  // a duplicate.
  const fencedBefore = client.history.newest(options.transactionalId)
  let left = batches
  for (let failures = 0; process.nowMs < deadlineMs; failures++) {
    const byLeader = groupBy(left, ({ log }) => view.leadership(log.topic, log.index)?.leaderId ?? NO_LEADER)
    byLeader.delete(NO_LEADER)
    const steps = await Promise.all(
      Array.from(byLeader, ([leader, some]) => sendOnce(client, transaction, { leader, some, fencedBefore }))
    )
    if (steps.flat().includes('abort')) break
    left = left.filter(({ send }) => send.ackedAt === undefined)
    if (left.length === 0) return 'done'
    await process.backOff(failures)
  }
  client.needsEpoch = true
  return 'abort'
}

/** Returns 'abort' for each batch that must not be retried. */
async function sendOnce(
  client: ProducerState,
  transaction: Transaction,
  attempt: {
    readonly leader: number
    readonly some: readonly TransactionalSend[]
    readonly fencedBefore: ProducerIdentity | undefined
  }
): Promise<Step[]> {
  const { leader, some, fencedBefore } = attempt
  const { process, history, options } = client
  const { transactionalId } = options
  const { view } = process.client
  const version = (options.implicit ? 12 : 10) + process.world.random.int(2)
  for (const { send } of some) send.attempts++
  const topicData = Array.from(
    groupBy(some, ({ log }) => log.topic),
    ([name, of]) => ({
      name,
      topicId: view.topicId(name),
      partitionData: of.map(({ log, send }) => ({ index: log.index, records: send.bytes }))
    })
  )
  const message = { transactionalId, acks: -1, timeoutMs: BROKER_TIMEOUT_MS, topicData }
  const response = await process.ask(leader, { api: ProduceApi, version, message })
  if (response === undefined) {
    // The batch may still arrive later.
    client.needsEpoch = true
    return []
  }
  return some.map(({ log, send }) => {
    const result = response.responses
      .find((topic) => view.topicName({ topic: topic.name, topicId: topic.topicId }) === log.topic)
      ?.partitionResponses.find(({ index }) => index === log.index)
    if (result === undefined) throw log.violation('B24', `${describeSend(send)} is missing from the response`)
    const { leaderId } = result.currentLeader
    if (leaderId >= 0) view.hint(log.topic, log.index, result.currentLeader)
    if (result.errorCode === ErrorCode.INVALID_TIMESTAMP) client.clockRefuses = true
    if (result.errorCode === ErrorCode.NONE) history.accepted(transaction, `a batch for ${log.name}`, fencedBefore)
    return verify(log, send, result, transaction)
  })
}

function verify(log: TransactionLog, send: Send, result: PartitionProduceResponse, transaction: Transaction): Step {
  const { errorCode, baseOffset } = result
  checkCode('ProduceInTransaction', errorCode, `${log.name}, ${describeTransaction(transaction)}`)
  if (errorCode === ErrorCode.NONE) {
    log.acknowledged(send, baseOffset)
    return 'done'
  }
  if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
    throw log.violation('T1', `${describeSend(send)} is out of order, though all earlier batches were acknowledged`)
  }
  return ABORTS.has(errorCode) ? 'abort' : 'done'
}

/** Errors that a retry cannot fix. INVALID_TIMESTAMP means that the broker's clock has jumped backwards. */
const ABORTS: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.INVALID_TIMESTAMP
])
