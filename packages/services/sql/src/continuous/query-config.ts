import type { Column } from '../engine/database.ts'
import type { TableDefinition } from '../tables/table.ts'
import type { PlanInput, QueryText } from './plan/plan.ts'

export const SQL_JOB_KIND = 'sql'

export type QueryKind = QueryText['kind']

/** The options of the WITH clause. An option that the statement does not set is absent. */
export interface QueryOptions {
  readonly latenessMs?: number
  readonly idleMs?: number | 'never'
  readonly retentionMs?: number
  /** If set, the whole SELECT runs at this interval, instead of a step for new records. */
  readonly refreshMs?: number
  readonly partitions?: number
  readonly format?: 'json' | 'json_schema' | 'avro'
  /** The result columns that make up the record key, as a list of SQL names. */
  readonly key?: string
  readonly start?: 'earliest' | 'latest'
  readonly tasks?: number
}

export const DEFAULT_LATENESS_MS = 5000
export const DEFAULT_IDLE_MS = 10_000

/** An input topic as it was when the query was created or last replaced. */
export interface InputStart {
  readonly topic: string
  readonly role: PlanInput['role']
  readonly topicId: string
  /** The query reads nothing before these offsets, which are indexed by partition. */
  readonly offsets: readonly number[]
  /** Whether the offsets were the ends of the partitions. Otherwise a query that has not started yet skips any gap. */
  readonly isLatest?: boolean
  /** A stream whose saved position is `from` in this `epoch` goes back to `to`, where its input was truncated. */
  readonly rewinds?: readonly { partition: number; from: number; epoch: number | undefined; to: number }[]
}

interface QueryOutput {
  readonly topicId: string
  readonly columns: readonly Column[]
  /** The columns that make up the record key. Empty for a stream that keeps the keys of its input. */
  readonly key: readonly string[]
  /** The query ignores partitions that are added later, so that a key is always written to the same partition. */
  readonly partitions: number
  /** The first offset of each partition when the view was last written in full. */
  readonly logStarts?: readonly number[]
  /** When the topic moved to this cluster, if that was before the state was last made to agree with it. */
  readonly movedAtMs?: number | undefined
  /** Set if the values are framed with the id of a registered schema. */
  readonly schemaId?: number
  /** The schemas of the rows that a view wrote before its columns widened. Only Avro needs the columns. */
  readonly earlierSchemas?: readonly { readonly schemaId: number; readonly columns: readonly Column[] }[]
  /** Set if that schema is an Avro schema. Otherwise the values are JSON. */
  readonly isAvro?: true
}

/** The `config` of a job of the kind `sql`. It is stored in the jobs topic. */
export interface QueryConfig {
  /** A broker refuses to run a query whose version it does not recognize. For earlier ones, see `upgradedConfig`. */
  readonly version: 3
  readonly kind: QueryKind
  readonly select: string
  readonly options: QueryOptions
  readonly tables: readonly TableDefinition[]
  readonly hasState: boolean
  readonly starts: readonly InputStart[]
  readonly output: QueryOutput
  /** Whether the statement that stored this definition had `accept_loss`. */
  readonly acceptedLoss?: boolean | undefined
  /** Identifies the build that produced the state. Absent until the query is first rebuilt. */
  readonly build?: string | undefined
  /** What the switch to that build wrote to a view. */
  readonly rebuilt?: string | undefined
  readonly next?: NextQuery | undefined
  /** Set if the saved state is that of an earlier release, and this definition cannot continue with it. */
  readonly migration?: Migration | undefined
  /** The last request about rejected records. Each task carries it out once, unless the query has been rebuilt since. */
  readonly replay?: { readonly id: string; readonly action: 'replay' | 'discard'; readonly build: string | undefined }
}

export interface Migration {
  readonly reason: string
  /** Why the state cannot be converted, whatever its layout. */
  readonly obstacle?: string
}

/** A definition that is being built. It becomes the job's config when its result is served. */
export interface NextQuery {
  readonly config: QueryConfig
  /**
   * With `state`, the state is kept, and the rows of the view are computed from it. With `conversion`, the state is
   * converted to wider columns, and the rows stay. A `migration` reads the log if that is whole, and else the state
   * of an earlier release.
   */
  readonly source: 'log' | 'state' | 'conversion' | 'migration'
  readonly acceptsLoss: boolean
  /** Whether it has the SELECT of the served definition, and was not stored by a statement. */
  readonly isRepair: boolean
  readonly reason: string
}

/** The topics that a query reads, including those of a definition that is being built. */
export const inputTopicsOf = ({ tables, next }: QueryConfig): string[] => [
  ...new Set([...tables, ...(next?.config.tables ?? [])].map(({ topic }) => topic))
]

/** The version of every new or replaced query, and the level of `gregor.version` at which all brokers can run it. */
export const currentFormat = { version: 3, level: 7 } as const

export const rejectedTopicOf = (name: string): string => `${name}.rejected`

export const queryTextOf = ({
  kind,
  select,
  options: { retentionMs, refreshMs, key }
}: Pick<QueryConfig, 'kind' | 'select' | 'options'>): QueryText => ({
  kind,
  select,
  ...(retentionMs !== undefined && { retentionMs }),
  ...(refreshMs !== undefined && { refreshMs }),
  ...(key !== undefined && { key })
})

export const tablesByTopic = ({ tables }: Pick<QueryConfig, 'tables'>): Map<string, TableDefinition> =>
  new Map(tables.map((table) => [table.topic, table]))

export const kindText = (kind: QueryKind): string => (kind === 'view' ? 'materialized view' : 'stream')
