import type { JobStatus } from '../jobs/status.ts'

/** The admin port serves Kafka Connect's REST API under this path. Fields named `gregor` are additions to that API. */
export const connectPath = '/connect'

/** Replaces a secret in responses. If a submitted config contains this mask, the stored secret is kept. */
export const SECRET_MASK = '********'

export type ConnectorType = 'source' | 'sink'
export type ConnectorConfig = Readonly<Record<string, string>>
export type ConnectState = 'UNASSIGNED' | 'RUNNING' | 'PAUSED' | 'STOPPED' | 'FAILED' | 'RESTARTING'

export interface ConnectorInfo {
  readonly name: string
  readonly config: ConnectorConfig
  readonly tasks: readonly { readonly connector: string; readonly task: number }[]
  readonly type: ConnectorType
  /** Present in the response to a change that caused warnings. */
  readonly gregor?: { readonly warnings: readonly string[] }
}

export interface WorkerState {
  readonly state: ConnectState
  readonly worker_id: string
  readonly version: string
  readonly trace?: string
}

export interface ConnectorStatus {
  readonly name: string
  readonly connector: WorkerState
  readonly tasks: readonly (WorkerState & { readonly id: number })[]
  readonly type: ConnectorType
  readonly gregor: Pick<
    JobStatus,
    'state' | 'owner' | 'broker' | 'restarts' | 'error' | 'lag' | 'memoryBytes' | 'details' | 'tables' | 'tableCount'
  > & {
    readonly class: string
    /** What `DELETE …?cleanup=true` also removes, such as `its replication slot`. */
    readonly leavesBehind: string | null
  }
}

/** The response to `GET /connectors?expand=status&expand=info`, keyed by connector name. */
export type ExpandedConnectors = Readonly<
  Record<string, { readonly status: ConnectorStatus; readonly info: ConnectorInfo }>
>

export interface ConnectorOffset {
  readonly partition: Readonly<Record<string, unknown>>
  readonly offset: Readonly<Record<string, unknown>> | null
}

export interface PluginInfo {
  readonly class: string
  readonly type: ConnectorType
  readonly version: string
  readonly gregor: { readonly documentation: string }
}

export interface KeyDefinition {
  readonly name: string
  readonly type: 'STRING' | 'INT' | 'LONG' | 'BOOLEAN' | 'LIST' | 'PASSWORD' | 'CLASS'
  readonly required: boolean
  readonly default_value: string | null
  readonly importance: 'HIGH' | 'MEDIUM'
  readonly documentation: string
  readonly group: string
  readonly width: 'NONE'
  readonly display_name: string
  readonly dependents: readonly string[]
  readonly order_in_group: number
  /**
   * The allowed values. Kafka Connect reports them only in a validation response, but in Gregor validating a config
   * requires additional permissions.
   */
  readonly gregor: { readonly choices: readonly string[] }
}

export interface KeyValue {
  readonly name: string
  readonly value: string | null
  /** The allowed values, if the key has a fixed set. */
  readonly recommended_values: readonly string[]
  readonly errors: readonly string[]
  readonly visible: boolean
  readonly gregor: { readonly warnings: readonly string[] }
}

/** The response to `PUT /connector-plugins/CLASS/config/validate`. With `?connect=false`, no connection is made. */
export interface Validation {
  readonly name: string
  readonly error_count: number
  readonly groups: readonly string[]
  /** An unknown key has no definition. */
  readonly configs: readonly { readonly definition: KeyDefinition | null; readonly value: KeyValue }[]
}
