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
  /** Copies the files, with the replication slots, as a disk snapshot does. The server crashes and starts again. */
  backUp(): Promise<string>
  /** Goes back to a result of `backUp`. With `startsTimeline`, the server does so by point-in-time recovery. */
  restore(backup: string, options?: { readonly startsTimeline?: boolean }): Promise<void>
  /** Replaces a server from `startPostgres` with a new cluster on the same port, and fills it from a dump. */
  reloadFromDump(): Promise<void>
  /**
   * Starts a streaming standby, which uses the physical slot `standby_` and its port. `syncsSlots` needs version 17. The
   * caller disposes of the standby.
   */
  startStandby(options?: { readonly syncsSlots?: boolean }): Promise<Postgres>
  promote(): Promise<void>
}

export interface PostgresOptions {
  /** By default, the version is that of PG_BIN, or else Debian's. */
  readonly version?: 18 | undefined
  /** Entries for postgresql.conf. */
  readonly settings?: Readonly<Record<string, string>>
  /** Files for the data directory, such as `server.crt` and `server.key`. */
  readonly files?: Readonly<Record<string, string>>
}

export function startPostgres(
  freePorts: (count: number) => Promise<number[]>,
  options?: PostgresOptions
): Promise<Postgres>

export function serverOwner(): { uid: number; gid: number } | undefined
