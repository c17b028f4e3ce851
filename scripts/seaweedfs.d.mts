export interface Seaweed {
  /** That of S3. */
  readonly port: number
  /** For brokers that use its bucket. */
  readonly settings: Readonly<Record<string, string>>
  /** kill -9 */
  kill(): Promise<void>
  /** After `kill`, with the objects that it had. */
  start(): Promise<void>
  dispose(): Promise<void>
}

export function startSeaweed(freePorts: (count: number) => Promise<number[]>): Promise<Seaweed>
