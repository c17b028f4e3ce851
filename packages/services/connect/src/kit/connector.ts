import type { ClientContext, ConsumerRecord, TopicPartition } from '@gregor/client'
import type { CredentialSource } from '@gregor/s3/client'
import type { Config, ConfigKey, Problem } from './config.ts'
import type { ConnectRecord, Header, KafkaOffset, SinkRecord } from './data.ts'
import type { ReadRange } from './reads.ts'

interface PluginBase {
  /** The value of `connector.class`: a short name, or the class name of the connector whose keys and defaults apply. */
  readonly name: string
  readonly doc: string
  /** If a key has the same name as a common key, such as `value.converter`, it overrides the common key. */
  readonly keys: readonly ConfigKey[]
  /** Returns the keys of a config whose names contain parameters, such as `column.mask.with.8.chars`. */
  readonly keysIn?: (given: ReadonlyMap<string, string>) => readonly ConfigKey[]
  /** Keys that are not implemented but do not affect the data. They cause a warning. Other unknown keys are rejected. */
  readonly tuningKeys?: readonly (string | RegExp)[]
  /**
   * Keys for features of the original connector that are not implemented, each with the only value that is accepted.
   */
  readonly fixedKeys?: ReadonlyMap<string, string>
  /** Keys of earlier versions of the original connector, each with its current name. */
  readonly renamedKeys?: ReadonlyMap<string, string>
  /** Returns a resource in the external system that only one connector may use, and the config key that selects it. */
  readonly exclusive?: (config: Config) => { readonly key: string; readonly what: string } | undefined
  /**
   * Set for a source whose values cannot be interpreted without their schemas, so that its default format includes the
   * schemas.
   */
  readonly needsSchemas?: true
  /**
   * Set for a source that must follow whatever a database's tables hold. Its topics allow large records, and its schemas
   * have to meet only a compatibility level that somebody has configured.
   */
  readonly copiesTables?: true
  /**
   * Set for a sink that only prints values as JSON, so that it can take types that Kafka Connect lacks, and for a source
   * whose default format is plain JSON, so that its dates and times are written as text.
   */
  readonly printsJson?: true
  /** Set if the connector never runs more than one task. */
  readonly isSingleTask?: true
  /** Set for a `QueueSink`, whose offsets are those of a share group. */
  readonly isQueue?: true
  /** Checks combinations of keys, without I/O. */
  readonly check?: (config: Config) => Problem[]
  /** Throws if the source cannot resume from an offset that a client sets (KIP-875). Not called for null offsets. */
  readonly checkOffset?: (offset: SourceOffset, config: Config) => void
  /**
   * Returns the broker that must run the connector, because the connector uses a directory that exists only on that
   * broker. With `here`, the connector stays on the broker that received the request to create it.
   */
  readonly brokerOf?: (config: Config) => number | 'here' | undefined
  /**
   * What a deleted connector leaves in the external system unless `cleanUp` is called, such as `its replication slot`.
   */
  readonly leavesBehind?: string
  /** Set for a source that has `measure`. `failure` returns the details that show why it could not be measured. */
  readonly measured?: { readonly applies: (config: Config) => boolean; readonly failure: (reason: string) => Details }
}

export type Details = Readonly<Record<string, string | number | null>>

/** Describes a connector. Brokers load this description, but only a connector's process calls `load`. */
export type Plugin =
  | (PluginBase & { readonly type: 'source'; readonly load: () => Promise<Source> })
  | (PluginBase & { readonly type: 'sink'; readonly load: () => Promise<Sink | QueueSink> })

/** Every address and local path that comes from a config, a server or a record must pass through this guard. */
export interface Guard {
  /** Resolves the name once and checks the result. Connect to the returned IP address, and use `host` only for TLS. */
  address(host: string, port: number): Promise<string>
  /**
   * Resolves symbolic links, checks that the result is inside `connect.file.roots`, and returns it. The path need not
   * exist.
   */
  path(path: string): Promise<string>
  /** The broker's own credentials, if `connect.s3.credentials` lets connectors use them. */
  readonly awsCredentials?: CredentialSource | undefined
}

export interface ConnectorContext extends Pick<ClientContext, 'clock' | 'pause' | 'stopping'> {
  readonly name: string
  /** The config, with secret references already resolved. */
  readonly config: Config
  readonly guard: Guard
}

export interface TableState {
  /** A table is `gone` if the source no longer has it. That needs no repair, but its copies are outdated. */
  readonly state: 'snapshot' | 'streaming' | 'stopped' | 'gone'
  /** Why the table is stopped and what to do about it, or why it is being read again. */
  readonly reason?: string
  /** The number of rows that the current snapshot has read. */
  readonly rows?: number
}

export interface TaskContext extends ConnectorContext {
  /**
   * A re-created connector gets a new id, even if it has the same name. The id also changes when the offsets are
   * altered.
   */
  readonly id: string
  readonly task: number
  readonly taskCount: number
  /** A private cache directory on this broker. */
  readonly directory: string
  /** Merges details such as `slotRetainedBytes` into the connector's status. */
  readonly report: (details: Details) => void
  /**
   * Sets a table's state in the connector's status. Null removes the table. A source reports each of its tables when it
   * starts.
   */
  readonly reportTable: (name: string, state: TableState | null) => void
  /**
   * Applies `errors.tolerance` to a bad record. Resolves if the record becomes a dead letter or is skipped, and rejects
   * if the task must stop.
   */
  readonly reject: (record: RejectedRecord, error: Error) => Promise<void>
  /**
   * For a source that `copiesTables`, returns the topics, as they are before the transforms, whose records are gone
   * because a topic was deleted. The offsets of the next batch must remember to read those tables again.
   */
  readonly takeLostTopics?: (() => readonly string[]) | undefined
}

/**
 * Either a record that a sink rejected, or input that a source could not parse. The latter includes a location, such as
 * `orders.csv, line 7`.
 */
export type RejectedRecord =
  | SinkRecord
  | { readonly place: string; readonly bytes: Uint8Array; readonly headers?: readonly Header[] }

interface Program {
  /**
   * Connects to the external system and checks permissions and settings. It changes nothing. `previous` is the config
   * that would be replaced, if that has another `exclusive` resource.
   */
  validate(context: ConnectorContext, previous?: Config): Promise<Problem[]>
  /**
   * Removes the resources that `leavesBehind` describes. Called only while no task is running. It is idempotent, and
   * returns a sentence that describes what it did.
   */
  cleanUp?(context: ConnectorContext): Promise<string>
}

export type OffsetFields = Readonly<Record<string, string | number | bigint | boolean | null>>

/** A source's position in the format used by Kafka Connect's offsets API. An offset of null removes the entry. */
export interface SourceOffset {
  readonly partition: OffsetFields
  readonly offset: OffsetFields | null
}

export interface SourceBatch {
  readonly records: readonly ConnectRecord[]
  /** The positions after these records. They are committed in the same transaction as the records. */
  readonly offsets: readonly SourceOffset[]
  /** Entries that are committed with the offsets, but that users neither see nor change. */
  readonly state?: ReadonlyMap<string, string>
  /** Called after the commit, in batch order. The commit happens promptly even if no further batch is yielded. */
  readonly onCommitted?: () => void | Promise<void>
  /**
   * Called before the source is resumed, for a record of this batch that a transform, a converter, the registry or the
   * topic refuses. The source stops the record's table, and returns the offsets that remember this. They are committed
   * with `offsets`, and override them. The batch's later records for the same topic are dropped. Without this callback,
   * the task fails.
   */
  readonly onRefused?: (record: ConnectRecord, reason: string) => readonly SourceOffset[]
}

/** What a source writes for a deleted row: nothing, a change event, or a change event and a tombstone. */
export type DeleteForm = 'none' | 'events' | 'tombstones'

export interface Source extends Program {
  /** Set for a source that marks its reads. The runtime then deletes the keys that a read lacks in the same form. */
  deleteForm?(config: Config): DeleteForm
  /** Yields batches until `stopping` aborts. `offsets` are the committed positions. */
  read(
    context: TaskContext,
    offsets: readonly SourceOffset[],
    state?: ReadonlyMap<string, string>
  ): AsyncIterable<SourceBatch>
  /** Returns details for the status. It is called at intervals while the connector is paused, stopped or failed. */
  measure?(context: ConnectorContext, offsets: readonly SourceOffset[]): Promise<Details>
}

/** A part of a topic. Each list has one offset for each partition, and the ends are exclusive. */
interface TopicSpan {
  readonly topicId: string
  readonly starts: readonly number[]
  readonly ends: readonly number[]
}

/** Reads a sink's topics again, in all partitions, without moving the task's positions. */
export interface TopicHistory {
  /** Returns all that the topic has now, including open transactions. */
  bounds(topic: string): Promise<TopicSpan>
  /** Applies the converters and transforms. Throws a DataLossError if records of the span have been deleted. */
  read(
    topic: string,
    span: TopicSpan
  ): AsyncIterable<{
    readonly records: readonly SinkRecord[]
    /** The number of records that could not be decoded. */
    readonly badCount: number
    /** The number of records that had the headers of a read, before any was filtered out. */
    readonly markedCount: number
  }>
}

/** A table that a Postgres source of this cluster captures. */
export interface SourceTable {
  readonly connector: string
  /** The topic that the table's records are in, and its name after the sink's transforms. */
  readonly topic: string
  readonly routedTopic: string
  /** Identifies the table in the headers of a read. */
  readonly source: string
  /** As in the `source` field of its change events. */
  readonly fields: Readonly<Record<'name' | 'db' | 'schema' | 'table', string>>
  /** False if the source was told to skip the rows that the table had at first. */
  readonly hasOldRows: boolean
}

export interface SinkContext extends TaskContext {
  readonly history: TopicHistory
  /** Returns the tables whose rows are in these topics, and pass the sink's transforms. */
  readonly sourceTables: (topics: readonly string[]) => Promise<SourceTable[]>
  /** Durable entries that all tasks of the connector share. `put` fails if a successor of this task has started. */
  readonly state: {
    get(key: string): string | undefined
    put(entries: ReadonlyMap<string, string | null>): Promise<void>
  }
}

export interface SinkBatch {
  readonly records: readonly SinkRecord[]
  /** The next offset of each partition that has advanced. These offsets also cover filtered and rejected records. */
  readonly ends: readonly KafkaOffset[]
}

export interface AssignedPartition extends TopicPartition {
  /** Changes if the topic is deleted and created again. */
  readonly topicId: string
  /**
   * When the topic moved to another cluster, and the offset from which that cluster wrote, oldest first. A position
   * beyond that offset, which the cluster before it has stored in the target, counts other records.
   */
  readonly takeovers?: readonly { readonly atMs: number; readonly offset: number }[]
}

export interface GroupOffset extends KafkaOffset {
  /** Set if the offset was not committed by a task, but by the offsets API, a tool or Kafka Connect. */
  readonly isExternal?: boolean
}

export interface SinkWriter {
  /**
   * Called before the first record of these partitions, with the offsets that the group has committed for them. Returns
   * any offsets that are stored in the target itself, which override the group's offsets. The next batch has no
   * records, and its `ends` are the offsets at which the task starts.
   */
  assign(partitions: readonly AssignedPartition[], committed: readonly GroupOffset[]): Promise<readonly KafkaOffset[]>
  /**
   * Returns the offsets below which all records are durable. These are `batch.ends`, unless the writer buffers records.
   * An empty batch arrives at least once a second. If this method throws a RecordError, it must not have written any
   * record of the batch. The runtime then bisects the batch until it finds the bad record. The same holds for a
   * TableError, after which the runtime holds the topic that causes it and writes the other topics.
   */
  write(batch: SinkBatch): Promise<readonly KafkaOffset[]>
  /** For how long `write` may keep a record before it is durable. */
  readonly bufferMs?: number
  /** Announces the last record of a read before it is written. A transform may still filter that record out. */
  endRead?(last: KafkaOffset, source: string, range: ReadRange): Promise<void>
  /** Announces each delete of a key that a read lacks, because compaction may have removed the read's last record. */
  recallRead?(stale: KafkaOffset, source: string, range: ReadRange): Promise<void>
  /**
   * Makes all buffered records durable, and returns the same as `write`. It is called before the task stops because of
   * a bad record or lost data. The operator may then skip ahead, which would lose any records that were only buffered.
   */
  flush?(): Promise<readonly KafkaOffset[]>
  /** Releases resources. Buffered records are read again by the next instance of the task. */
  close(): Promise<void>
}

export interface Sink extends Program {
  open(context: SinkContext): Promise<SinkWriter>
}

export interface QueueSinkContext extends TaskContext {
  readonly kafka: ClientContext
  readonly groupId: string
  /** Removes secrets from the text of a dead letter. */
  readonly mask: (text: string) => string
  /**
   * Applies the converters and transforms. Returns null for a filtered record, and rejects with a RecordError for a bad
   * record.
   */
  readonly decode: (record: ConsumerRecord) => Promise<SinkRecord | null>
}

/** A sink that reads from a share group by itself, until `stopping` aborts. */
export interface QueueSink extends Program {
  consume(context: QueueSinkContext): Promise<void>
}
