export interface Postgres {
  readonly host: string
  readonly port: number
  /** The directory of the Unix socket, which accepts every user without a password. */
  readonly socketDirectory: string
  /** A superuser. */
  readonly user: string
  readonly password: string
  readonly database: string
  /** Shuts the server down cleanly. */
  stop(): Promise<void>
  /** Ends the server without a checkpoint, as a crash does. */
  kill(): Promise<void>
  /** Starts the server again after `stop` or `kill`, with the same port and data. */
  start(): Promise<void>
  dispose(): Promise<void>
}

export interface PostgresOptions {
  /** Entries for postgresql.conf. */
  readonly settings?: Readonly<Record<string, string>>
  /** Files for the data directory, such as `server.crt` and `server.key`. */
  readonly files?: Readonly<Record<string, string>>
}

export function startPostgres(
  freePorts: (count: number) => Promise<number[]>,
  options?: PostgresOptions
): Promise<Postgres>
