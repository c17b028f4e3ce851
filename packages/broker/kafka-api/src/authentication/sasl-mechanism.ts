import type { WatchRevocation } from './revocations.ts'

export type SaslStep =
  | { readonly type: 'challenge'; readonly message: Buffer }
  | {
      readonly type: 'authenticated'
      readonly user: string
      readonly message: Buffer
      /** How long the client's credential is valid, or undefined if it does not expire. */
      readonly validMs?: number
      /** True if the credential was a delegation token (KIP-48). */
      readonly byToken?: boolean
      /** Undefined if the credential cannot be revoked while the broker is running. */
      readonly watchRevocation?: WatchRevocation | undefined
    }
  | {
      readonly type: 'refused'
      /** The reason that is sent to the client. An unknown user and a wrong password produce the same reason. */
      readonly why: string
      /** The user name that the client sent. It is used for logging. */
      readonly user: string | undefined
    }

/** Handles one login attempt. It is called once for each client message, in order. */
export type SaslExchange = (message: Buffer) => SaslStep | Promise<SaslStep>

/** Reads a small text document from a file or web server. Rejects with an actionable message on failure or timeout. */
export type ReadUrl = (
  url: URL,
  options: {
    readonly signal: AbortSignal
    /** Kafka's `ssl.*` configs. They can specify trusted certificates other than the defaults. */
    readonly tls: Readonly<Record<string, string>>
  }
) => Promise<string>

export interface SaslMechanism {
  readonly name: string
  /** How long a login is valid (KIP-368). If this is 0, the login lasts as long as the connection. */
  readonly lifetimeMs: number
  begin(): SaslExchange
  /** Initializes the mechanism when the listener starts. Rejects on a permanent failure. */
  start?(readUrl: ReadUrl): Promise<void>
  stop?(): void
}

export const refused = (why: string, user?: string): SaslStep => ({ type: 'refused', why, user })

/** A user cannot act on behalf of another user. */
export const otherIdentity = 'The authorization id must be empty or equal to the user name'

/** A wrong user name and a wrong password get the same message, so clients cannot discover which users exist. */
export const wrongCredentials = (mechanism: string): string =>
  `The user name or the password is wrong, or the user has no ${mechanism} credentials`
