import { KafkaError } from '@gregor/client'

/** The current state of the cluster does not allow the operation, and Kafka has no error code for the reason. HTTP status 409. */
export class ConflictError extends KafkaError {
  override readonly name = 'ConflictError'

  constructor(message: string) {
    super(message, { retriable: false })
  }
}
