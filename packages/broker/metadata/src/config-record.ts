/** Sets one key of a resource, or removes it if the value is undefined. */
export interface ConfigRecord {
  readonly type: 'config'
  /** A `ConfigResourceType`, or the number of a row of `kinds`. */
  readonly resourceType: number
  /** For brokers, an empty name refers to the cluster-wide default. */
  readonly resourceName: string
  readonly key: string
  readonly value: string | undefined
}
