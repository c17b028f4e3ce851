import kafkajs, { type Admin, type Kafka, type RetryOptions } from 'kafkajs'

const patientRetries: RetryOptions = { retries: 40, initialRetryTime: 50, maxRetryTime: 500 }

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

/** The in-sync replicas of every partition of a topic. */
export async function inSyncReplicas(admin: Admin, topic: string): Promise<number[][]> {
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
  return topics[0]!.partitions.map(({ isr }) => isr)
}
