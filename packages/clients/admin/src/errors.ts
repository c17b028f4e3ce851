import { KafkaError, type Wording } from '@gregor/client'

/** Thrown if the cluster's state forbids the operation and no Kafka error code applies. It maps to HTTP 409. */
export class ConflictError extends KafkaError {
  override readonly name = 'ConflictError'

  constructor(wording: Wording) {
    super(wording, { retriable: false })
  }
}
