import type { LocalCluster } from '@gregor/server'
import type { Kafka, Message } from 'kafkajs'
import kafkajs from 'kafkajs'
import { kafkaClient, sendByPartition, withAdmin } from '../../support/clients/kafka.ts'
import { http, urlOf } from '../../support/clients/http.ts'
import { until } from './patience.ts'

type Cluster = Pick<LocalCluster, 'layout'>

export interface TopicOptions {
  readonly partitions?: number
  readonly configs?: Readonly<Record<string, string>>
}

export const kafkaOf = ({ layout }: Cluster): Kafka =>
  kafkaClient(layout.brokers.map(({ kafkaPort }) => `${layout.host}:${kafkaPort}`).join(','))

/** Creates a topic and writes the messages, by default to partition 0. */
export async function fillTopic(
  cluster: Cluster,
  topic: string,
  messages: readonly Message[],
  { partitions = 1, configs = {} }: TopicOptions = {}
): Promise<void> {
  const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }))
  await withAdmin(kafkaOf(cluster), (admin) =>
    admin.createTopics({ topics: [{ topic, numPartitions: partitions, configEntries }], waitForLeaders: false })
  )
  for (const { id } of cluster.layout.brokers)
    await until(
      `broker ${id} knows ${topic}`,
      async () => (await http(`${urlOf(cluster, id)}/topics/${topic}`)).status === 200
    )
  await produce(cluster, topic, messages)
}

export async function produce(
  cluster: Cluster,
  topic: string,
  messages: readonly Message[],
  batchSize = 2000
): Promise<void> {
  const producer = kafkaOf(cluster).producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  try {
    for (let at = 0; at < messages.length; at += batchSize)
      await sendByPartition(producer, {
        topic,
        messages: messages.slice(at, at + batchSize).map((message) => ({ partition: 0, ...message }))
      })
  } finally {
    await producer.disconnect()
  }
}

export const jsonValues = (...values: unknown[]): Message[] => values.map((value) => ({ value: JSON.stringify(value) }))
