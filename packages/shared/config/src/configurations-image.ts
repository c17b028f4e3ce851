/** Kafka's ConfigResource types. The metadata log stores the configs of all types except loggers. */
export const ConfigResourceType = { topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 } as const

export interface ConfigResourceImage {
  readonly type: number
  readonly name: string
  readonly values: ReadonlyMap<string, string>
}

/** The part of the metadata image that holds the dynamic configs. */
export interface ConfigurationsImage {
  /** Returns only the values that were set explicitly. For the cluster-wide broker default, `name` is ''. */
  configOverrides(type: number, name: string): ReadonlyMap<string, string>
  configResources(): Iterable<ConfigResourceImage>
  /**
   * A leader election can lose records if a leader and the controller disagree on `min.insync.racks`. The active
   * controller therefore stores the value from its own file here, and every node uses that value in place of its own.
   */
  readonly sharedMinInsyncRacks: { get(): string | undefined }
}
