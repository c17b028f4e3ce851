import { errorInfo } from '@gregor/protocol'

/** An expected failure of a request or an operation. Its message is shown to the user without a stack trace. */
export class KafkaError extends Error {
  override readonly name: string = 'KafkaError'
  /** Undefined if no broker returned an error code, for example after a connection failure. */
  readonly code: number | undefined
  /** Whether another attempt may succeed. Defaults to true if the Kafka error code is retriable or absent. */
  readonly retriable: boolean

  constructor(
    message: string,
    options: { readonly code?: number | undefined; readonly retriable?: boolean; readonly cause?: unknown } = {}
  ) {
    super(message, { cause: options.cause })
    this.code = options.code
    this.retriable = options.retriable ?? (options.code === undefined || errorInfo(options.code).retriable)
  }
}

export class InvalidInputError extends KafkaError {
  override readonly name = 'InvalidInputError'

  constructor(message: string) {
    super(message, { retriable: false })
  }
}

/** Thrown if no bootstrap address and no known broker accepted a connection. */
export class ClusterUnreachableError extends KafkaError {
  /** The error for each address that was tried. */
  readonly failures: readonly KafkaError[]

  constructor(message: string, failures: readonly KafkaError[] = []) {
    super(message)
    this.failures = failures
  }
}

/** Thrown if a broker or an identity provider did not accept the client's credentials or SASL settings. */
export class LoginError extends KafkaError {}

/** Thrown if a broker supports none of the versions that a request needs. */
export class BrokerTooOldError extends KafkaError {
  constructor(message: string) {
    super(message, { retriable: false })
  }
}
