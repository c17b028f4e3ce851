export interface Client {
  readonly principal: string
  readonly remoteAddress: string
  readonly remotePort: number
  /** The Kafka listener whose security settings were used to accept the client. */
  readonly listener: string
  readonly clientId: string
  /** Set if the client is a job's process. */
  readonly jobResources?: readonly string[]
}
