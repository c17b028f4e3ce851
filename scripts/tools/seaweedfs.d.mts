export interface Seaweed {
  /** The S3 port. */
  readonly port: number
  /** The broker settings for using this server's bucket. */
  readonly settings: Readonly<Record<string, string>>
  /** Sends SIGKILL. */
  kill(): Promise<void>
  /** Restarts the server after `kill`, keeping its objects. */
  start(): Promise<void>
  dispose(): Promise<void>
}

export function startSeaweed(freePorts: (count: number) => Promise<number[]>): Promise<Seaweed>
