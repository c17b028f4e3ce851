import {
  type KafkaConnect,
  type KafkaConnectOptions,
  startKafkaConnect as start
} from '../../../scripts/tools/kafka-connect.mjs'
import { freePorts } from '../../support/brokers/ports.ts'

export type { KafkaConnect }

/** Starts a real Kafka Connect worker that has Debezium's Postgres connector. The caller must dispose of it. */
export const startKafkaConnect = (bootstrap: string, options?: KafkaConnectOptions): Promise<KafkaConnect> =>
  start(freePorts, bootstrap, options)
