import kafkajs, { type Admin, type Kafka, type Producer, type ProducerRecord, type RetryOptions } from 'kafkajs'
import { until } from '../until.ts'

const patientRetries: RetryOptions = { retries: 40, initialRetryTime: 50, maxRetryTime: 500 }

/**
 * The timeout for requests that change topics. A single stall can exceed kafkajs's default of 5 s. The value stays
 * below kafkajs's request timeout of 30 s.
 */
export const ADMIN_TIMEOUT_MS = 25_000
/** For a transaction that a test keeps open while it waits for something else. */
export const transactionTimeout = 600_000

/** Returns a kafkajs client that logs nothing and retries for longer than a leader election takes. */
export function kafkaClient(bootstrap: string, retry = patientRetries, clientId = 'test'): Kafka {
  return new kafkajs.Kafka({
    clientId,
    brokers: bootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 2000,
    retry
  })
}

/** Runs `use` with an admin client that is disconnected afterwards. */
export async function withAdmin<Value>(kafka: Kafka, use: (admin: Admin) => Promise<Value>): Promise<Value> {
  const admin = kafka.admin()
  await admin.connect()
  try {
    return await use(admin)
  } finally {
    await admin.disconnect()
  }
}

/**
 * Sends one request for each partition, or for each key if the messages name no partition. kafkajs 2.2.4 duplicates
 * records if only some partitions of a send return a retriable error, as they may while their leaders are new.
 */
export async function sendByPartition(producer: Producer, record: ProducerRecord): Promise<void> {
  const places = record.messages.map(({ partition, key }) => partition ?? key?.toString())
  if (places.includes(undefined)) throw new Error('each message needs a partition or a key')
  for (const place of new Set(places))
    await producer.send({ ...record, messages: record.messages.filter((_, index) => places[index] === place) })
}

/** Returns a group's committed offsets. */
export function fetchOffsets(admin: Admin, groupId: string, topics: string[]): ReturnType<Admin['fetchOffsets']> {
  return retried(`the coordinator of ${groupId} returns its offsets`, () => admin.fetchOffsets({ groupId, topics }))
}

/** Returns the ids of all groups. */
export async function listGroups(admin: Admin): Promise<string[]> {
  const { groups } = await retried('all coordinators list their groups', () => admin.listGroups())
  return groups.map(({ groupId }) => groupId)
}

/**
 * kafkajs does not retry some requests if a coordinator is moving or loading. That can happen long after a restart,
 * when the restarted broker becomes the preferred leader again.
 */
function retried<Value>(description: string, request: () => Promise<Value>): Promise<Value> {
  const attempt = () =>
    request().catch((error: unknown) => {
      if (error instanceof kafkajs.KafkaJSError && error.retriable) return undefined
      throw error
    })
  return until(description, attempt, 60_000)
}

/** The in-sync replicas of every partition of a topic. */
export async function inSyncReplicas(admin: Admin, topic: string): Promise<number[][]> {
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
  return topics[0]!.partitions.map(({ isr }) => isr)
}
