import { KafkaError } from '@gregor/client'

/** The cluster's state does not allow the operation, and no Kafka error code fits. This error maps to HTTP 409. */
export class ConflictError extends KafkaError {
  override readonly name = 'ConflictError'

  constructor(message: string) {
    super(message, { retriable: false })
  }
}
