import type { BrokerId } from '@gregor/base'
import type { MetadataImage } from './types.ts'

const prefix = 'kafka:'

/** Builds the id that `gregor migrate` assigns: a prefix followed by the broker's last Kafka incarnation id. */
export const kafkaIncarnationId = (incarnationId: string): string => prefix + incarnationId

/** Whether a broker was migrated from Apache Kafka and has not yet registered as a Gregor broker. */
export function isAwaitedFromKafka({ brokers }: Pick<MetadataImage, 'brokers'>, broker: BrokerId): boolean {
  return brokers.get(broker)?.incarnationId.startsWith(prefix) === true
}
