export type SqlErrorKind = 'syntax' | 'invalid' | 'not-found' | 'forbidden' | 'unsupported' | 'limit' | 'unavailable'

/** A failure whose message is meant for the author of the statement. */
export class SqlError extends Error {
  readonly kind: SqlErrorKind
  /** The index in the statement's text at which the problem starts. */
  readonly position: number | undefined

  constructor(kind: SqlErrorKind, message: string, position?: number) {
    super(message)
    this.kind = kind
    this.position = position
  }
}
