import type { BrokerId } from '@gregor/base'
import type { MetadataImage } from './types.ts'

const prefix = 'kafka:'

/** The incarnation id under which `gregor migrate` registers a broker: that of its last run in Apache Kafka, marked. */
export const kafkaIncarnationId = (incarnationId: string): string => prefix + incarnationId

/** Whether a broker was taken over from Apache Kafka, and has not registered as one of Gregor yet. */
export function isAwaitedFromKafka({ brokers }: Pick<MetadataImage, 'brokers'>, broker: BrokerId): boolean {
  return brokers.get(broker)?.incarnationId.startsWith(prefix) === true
}
