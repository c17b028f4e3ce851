import { KafkaError } from '@gregor/client'

/** The cluster's state does not allow the operation, and Kafka has no error code for the reason. Maps to HTTP 409. */
export class ConflictError extends KafkaError {
  override readonly name = 'ConflictError'

  constructor(message: string) {
    super(message, { retriable: false })
  }
}
