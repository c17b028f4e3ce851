import type { StoredJob } from '@gregor/jobs'
import type { Column } from '../engine/database.ts'
import { asking } from '../tables/calls.ts'
import type { QueryConfig } from './query-config.ts'
import type { Checkpoint } from './run/checkpoint.ts'
import type { Safety } from './statements/inherited.ts'

export type StoredQuery = StoredJob & { readonly config: QueryConfig }

export interface FoundQuery {
  readonly job: StoredQuery
  readonly groupId: string
  /** Whether the caller is the query's owner. */
  readonly isOwn: boolean
}

export interface UpstreamProgress {
  /** Whether the query, and each query before it in a chain, is running and has read its input to the end. */
  readonly isCurrent: boolean
  readonly watermarkMs: number | null
  /** Whether it, or a query before it, merges several partitions into one. Its output of a backlog is then out of order. */
  readonly mergesPartitions: boolean
}

export interface QueryStatus {
  readonly name: string
  readonly state: string
  readonly lag: number | null
  readonly error: string | null
  readonly details: Readonly<Record<string, string | number | null>>
  readonly config: QueryConfig
}

/** The calls that a running query can make to its broker. */
export interface RunCalls {
  'sql.registerSchema': (input: {
    readonly subject: string
    readonly schema: string
    readonly schemaType: 'JSON' | 'AVRO'
    /** Set if the schema has changed only because the query's inputs have wider columns. */
    readonly isWidened: boolean
  }) => number
  'sql.stateBytesMax': (input: null) => { readonly bytes: number; readonly diskBytes: number }
  /** Returns null if the topic is not the output of a query. */
  'sql.upstream': (input: { readonly topic: string }) => UpstreamProgress | null
  /** The result columns of the query that writes a topic. The response waits for a switch that is under way. */
  'sql.writtenColumns': (input: { readonly topic: string }) => readonly Column[] | null
  'sql.deleteRetentionMs': (input: { readonly topic: string }) => number
  /** When a query's output last moved to this cluster, and whether its state came with it. Null if it never moved. */
  'sql.outputMove': (input: { readonly name: string }) => { readonly atMs: number; readonly hasState: boolean } | null
  'sql.timeLimits': (input: null) => { readonly transactionMsMax: number; readonly statementMsMax: number }
  /** The last checkpoint of each task that has one. */
  'sql.checkpoints': (input: { readonly name: string }) => Checkpoint[]
  /** Changes the config of a query that still has this revision. The query keeps its owner and state, and restarts. */
  'sql.amend': (input: { readonly name: string; readonly revision: string; readonly config: QueryConfig }) => null
  /** Throws if a broker runs a version that does not support this level of `gregor.version`. */
  'sql.raiseLevel': (input: { readonly level: number }) => null
  /** How long the topic keeps its records. Null means for ever. */
  'sql.retentionMs': (input: { readonly topic: string }) => number | null
  /** The topic's max.message.bytes. */
  'sql.messageBytesMax': (input: { readonly topic: string }) => number
}

/** The requests that a statement can make to its broker. The broker checks the caller's permissions. */
export interface StatementCalls {
  'sql.query': (input: { readonly name: string }) => FoundQuery | null
  'sql.status': (input: { readonly name: string }) => QueryStatus | null
  'sql.queries': (input: null) => QueryStatus[]
  /** Throws unless the caller may create a query with this name and these inputs. */
  'sql.checkCreate': (input: {
    readonly name: string
    readonly topics: readonly string[]
    /** The owner of the query that is to be replaced. */
    readonly owner: string | null
  }) => null
  /** How safe these topics are, and a new topic with the cluster's defaults. */
  'sql.safety': (input: { readonly topics: readonly string[] }) => {
    readonly topics: Safety[]
    readonly defaults: Safety
  }
  /** Makes Read on the query's rejected records depend on Read on these topics. */
  'sql.guardRejected': (input: { readonly name: string; readonly topics: readonly string[] }) => null
  'sql.create': (input: { readonly name: string; readonly config: QueryConfig }) => null
  'sql.replace': (input: { readonly previous: StoredQuery; readonly config: QueryConfig }) => null
  'sql.drop': (input: { readonly name: string }) => null
}

export const askBroker = asking<RunCalls & StatementCalls>()

/** What the broker sends to the process that serves a `follow=true` query. */
export interface FollowRequest {
  readonly sql: string
  readonly memoryBytes: number
  readonly spillDirectory: string
  readonly spillBytesMax: number
}
