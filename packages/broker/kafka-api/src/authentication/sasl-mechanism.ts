import type { WatchRevocation } from './revocations.ts'

/** What a mechanism makes of a message of the client. */
export type SaslStep =
  | { readonly type: 'challenge'; readonly message: Buffer }
  | {
      readonly type: 'authenticated'
      readonly user: string
      readonly message: Buffer
      /** How long what the client showed is valid; undefined = for ever. */
      readonly validMs?: number
      /** It was a delegation token (KIP-48). */
      readonly byToken?: boolean
      /** Undefined if the credential cannot be withdrawn while the broker runs. */
      readonly watchRevocation?: WatchRevocation | undefined
    }
  | {
      readonly type: 'refused'
      /** For the client. It says the same of an unknown user as of a wrong password. */
      readonly why: string
      /** The name that the client gave, for the log. */
      readonly user: string | undefined
    }

/** One login: the messages of the client go in, in order. */
export type SaslExchange = (message: Buffer) => SaslStep | Promise<SaslStep>

/** Reads a small text from a file or a web server. Rejects with what a person can correct, also when it takes too long. */
export type ReadUrl = (
  url: URL,
  options: {
    readonly signal: AbortSignal
    /** Kafka's `ssl.*` keys, where others than usual are to be trusted. */
    readonly tls: Readonly<Record<string, string>>
  }
) => Promise<string>

/** A way to log in, as one listener offers it. */
export interface SaslMechanism {
  readonly name: string
  /** How long a login counts; 0 = as long as the connection (KIP-368). */
  readonly lifetimeMs: number
  begin(): SaslExchange
  /** Gets ready for clients when the listener starts. Rejects when it can never be. */
  start?(readUrl: ReadUrl): Promise<void>
  stop?(): void
}

export const refused = (why: string, user?: string): SaslStep => ({ type: 'refused', why, user })

/** Users act in their own name only. */
export const otherIdentity = 'The authorization id must be empty or equal to the user name'

/** One sentence for everything that may be wrong with a name and a password, so that nobody learns which names exist. */
export const wrongCredentials = (mechanism: string): string =>
  `The user name or the password is wrong, or the user has no ${mechanism} credentials`
