import { addressText, asError, type HostPort } from '@gregor/base'

/** The database drivers fail with these words if the port is silent or belongs to another kind of server. */
const symptoms = /ETIMEDOUT|timeout expired|establishing an SSL|terminated unexpectedly|Connection lost/

/** Returns a handler for the failure of a login, which rethrows the error with the address and the likely cause. */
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
