import { type FailureOptions, InvalidInputError, KafkaError, type Wording } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'

/** Thrown if the cluster's state forbids the operation and no Kafka error code applies. It maps to HTTP 409. */
export class ConflictError extends KafkaError {
  override readonly name = 'ConflictError'

  constructor(wording: Wording, options: Pick<FailureOptions, 'reason' | 'fields'> = {}) {
    super(wording, { ...options, retriable: false })
  }
}

/** An error in the form in which a node reports it to another node, or to the command line. */
export interface Failure extends Pick<FailureOptions, 'reason' | 'fields'> {
  /** The HTTP status. */
  readonly status: number
  readonly message: string
}

const codeByStatus = new Map<number, number>([
  [403, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [404, ErrorCode.RESOURCE_NOT_FOUND],
  [500, ErrorCode.UNKNOWN_SERVER_ERROR]
])

/** Another attempt does not help until the upgrade is complete. */
export const tooOld = (message: string, fields?: object): KafkaError =>
  new KafkaError(message, { reason: 'too-old', fields, retriable: false })

export function errorOf({ status, message, reason, fields }: Failure): KafkaError {
  if (reason === 'too-old') return tooOld(message, fields)
  if (status === 400) return new InvalidInputError(message, reason)
  if (status === 409) return new ConflictError(message, { reason, fields })
  return new KafkaError(message, { code: codeByStatus.get(status), reason, fields })
}
