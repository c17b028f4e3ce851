import {
  atBrokers,
  atLeaders,
  byTopic,
  checked,
  type Cluster,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DescribeProducersApi } from '@gregor/protocol/messages/describe-producers'
import { DescribeTransactionsApi, type TransactionState } from '@gregor/protocol/messages/describe-transactions'
import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'
import { logEnds } from '../groups/log-ends.ts'
import type { Session } from '../session.ts'
import { matchWrites, type OpenTransaction, type OpenWrite } from './match.ts'

interface Survey {
  readonly transactions: readonly OpenTransaction[]
  /** Open transactions that no coordinator will commit or abort. */
  readonly orphans: readonly OpenWrite[]
  readonly missing: string[]
}

const stateTopic = '__transaction_state'
const openStates = ['Ongoing', 'PrepareCommit', 'PrepareAbort']
/** A leader handles a whole request in one iteration of its event loop, so requests must stay small. */
const PARTITIONS_PER_STEP = 500

/**
 * Compares the open transactions in the partitions with those that the coordinators report. `orphans` is reliable only
 * if the user is authorized to describe every transactional id. Otherwise, a transaction that the user cannot see would
 * look like an orphan.
 */
export async function surveyTransactions(
  { cluster, clock }: Session,
  partitions: () => readonly TopicPartition[] | Promise<readonly TopicPartition[]>
): Promise<Survey> {
  const [states] = (await cluster.metadata([stateTopic])).topics
  if (states?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return { transactions: [], orphans: [], missing: [] }
  const writes = await openWrites(cluster, await partitions())
  const queried = await cluster.brokers()
  const { found, missing } = await atBrokers(cluster, (broker) => coordinatedBy(cluster, broker))
  if (states?.errorCode !== ErrorCode.NONE)
    missing.push(`transactions without a coordinator cannot be detected: ${stateTopic} cannot be described`)
  else if (states.partitions.some(({ leaderId }) => !queried.has(leaderId)))
    missing.push(`partitions of ${stateTopic} have no leader`)
  const { transactions, unclaimed } = matchWrites(found, writes, clock.wallMs())
  return { transactions, orphans: missing.length > 0 ? [] : await stillOpen(cluster, unclaimed), missing }
}

/** Filters out transactions that ended normally before their coordinator was queried. */
async function stillOpen(cluster: Cluster, writes: readonly OpenWrite[]): Promise<OpenWrite[]> {
  const placeOf = (write: OpenWrite): string => `${partitionText(write)}@${write.currentTxnStartOffset}`
  const open = new Set((await openWrites(cluster, writes)).map(placeOf))
  return writes.filter((write) => open.has(placeOf(write)))
}

async function coordinatedBy(cluster: Cluster, broker: number): Promise<TransactionState[]> {
  const what = `transactions of broker ${broker}`
  const coordinator = await cluster.broker(broker)
  const listed = await coordinator.request(ListTransactionsApi, { stateFilters: openStates, producerIdFilters: [] })
  checked(listed.errorCode, what)
  const transactionalIds = listed.transactionStates.map(({ transactionalId }) => transactionalId)
  if (transactionalIds.length === 0) return []
  const { transactionStates } = await coordinator.request(DescribeTransactionsApi, { transactionalIds })
  for (const { errorCode } of transactionStates) checked(errorCode, what)
  return transactionStates.filter(({ transactionState }) => openStates.includes(transactionState))
}

async function openWrites(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<OpenWrite[]> {
  const steps: OpenWrite[][] = []
  for (let at = 0; at < partitions.length; at += PARTITIONS_PER_STEP)
    steps.push(await openWritesOfStep(cluster, partitions.slice(at, at + PARTITIONS_PER_STEP)))
  return steps.flat().sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
}

/** A partition can have many producers, so list them only if the last stable offset is below the end offset. */
async function openWritesOfStep(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<OpenWrite[]> {
  const ends = await logEnds(cluster, partitions, { withStart: false })
  const endOf = (partition: TopicPartition) => ends.get(partitionText(partition))
  const held = partitions.filter((partition) => endOf(partition)?.stableOffset !== endOf(partition)?.endOffset)
  const writes: OpenWrite[] = []
  await atLeaders(cluster, held, async (leader, led) => {
    const { topics } = await leader.request(DescribeProducersApi, {
      topics: byTopic(led).map(({ name, items }) => ({
        name,
        partitionIndexes: items.map(({ partition }) => partition)
      }))
    })
    // Skip responses that have a message. It indicates either an error or a mirror, whose transactions belong to the
    // source cluster.
    for (const { name: topic, partitions: responses } of topics)
      for (const { partitionIndex: partition, activeProducers } of responses.filter(
        ({ errorMessage }) => !errorMessage
      ))
        for (const producer of activeProducers.filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0))
          writes.push({ topic, partition, endOffset: endOf({ topic, partition })?.endOffset ?? 0, ...producer })
  })
  return writes
}
