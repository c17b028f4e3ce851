import { errorInfo } from '@gregor/protocol'

/** Why an operation failed, for code that acts on a failure without an error code. No code reads a message. */
type FailureReason = 'refused' | 'wrong-protocol' | 'no-client-file' | 'too-old' | 'link-refused'

/** How a front end refers to the inputs of an operation. */
export interface InputNames {
  field(name: string): string
  empty(name: string): string
}

/** A message that mentions inputs, which are fields in the admin API and flags on the command line. */
export type Wording = string | ((names: InputNames) => string)

const jsonNames: InputNames = { field: (name) => `"${name}"`, empty: (name) => `an empty "${name}"` }

export interface FailureOptions {
  readonly code?: number | undefined
  readonly reason?: FailureReason | undefined
  /** The values that belong to the reason, as JSON. */
  readonly fields?: object | undefined
  readonly retriable?: boolean
  readonly cause?: unknown
}

/** An expected failure of a request or an operation. Its message is shown to the user without a stack trace. */
export class KafkaError extends Error {
  override readonly name: string = 'KafkaError'
  /** Undefined if no broker returned an error code, for example after a connection failure. */
  readonly code: number | undefined
  /** Whether another attempt may succeed. Defaults to true if the Kafka error code is retriable or absent. */
  readonly retriable: boolean
  readonly reason: FailureReason | undefined
  readonly fields: object | undefined
  readonly #wording: Wording

  constructor(wording: Wording, options: FailureOptions = {}) {
    super(typeof wording === 'string' ? wording : wording(jsonNames), { cause: options.cause })
    this.#wording = wording
    this.code = options.code
    this.reason = options.reason
    this.fields = options.fields
    this.retriable = options.retriable ?? (options.code === undefined || errorInfo(options.code).retriable)
  }

  messageWith(names: InputNames): string {
    return typeof this.#wording === 'string' ? this.message : this.#wording(names)
  }
}

export class InvalidInputError extends KafkaError {
  override readonly name = 'InvalidInputError'

  constructor(wording: Wording, reason?: FailureReason) {
    super(wording, { retriable: false, reason })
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
