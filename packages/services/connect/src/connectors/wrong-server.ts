import { addressText, asError, type HostPort } from '@gregor/base'

/** The database drivers report these errors if the port does not respond or belongs to another kind of server. */
const symptoms = /ETIMEDOUT|timeout expired|establishing an SSL|terminated unexpectedly|Connection lost/

/**
 * Returns an error handler for connection attempts. If an error matches `symptoms`, the handler adds the address and
 * the likely cause.
 */
export const explainWrongServer =
  (address: HostPort, kind: string) =>
  (cause: unknown): never => {
    const { message } = asError(cause)
    if (!symptoms.test(message)) throw cause
    throw new Error(
      `${addressText(address)} did not respond as ${kind} (${message}). Check the host, the port and the kind of database.`,
      { cause }
    )
  }
