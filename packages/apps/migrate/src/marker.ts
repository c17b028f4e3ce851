import { join, resolve } from 'node:path'

/** `gregor migrate` writes this file to each directory that it builds. */
export const MARKER_FILE = 'from-kafka.json'
/** The file that holds Kafka's metadata as a batch of Gregor records. It is in a controller's metadata directory. */
export const RECORDS_FILE = 'from-kafka.metadata'
/** The inventory of Kafka's files. It is kept in the metadata directory until the post-migration check has finished. */
export const INVENTORY_FILE = 'from-kafka.inventory.json'
/** The result of the post-migration check. It is stored next to the inventory. */
export const CHECK_FILE = 'from-kafka.check.json'
export const KAFKA_METADATA_DIRECTORY = '__cluster_metadata-0'

/**
 * The name of a Gregor directory that is nested inside a Kafka directory. Kafka refuses to start if a log directory has
 * a subdirectory that is not named like a partition. This name makes Kafka treat the directory as a copy of its
 * metadata log, so Kafka neither loads it nor deletes it.
 */
export const NESTED_DIRECTORY = `${KAFKA_METADATA_DIRECTORY}.gregor-future`

export const siblingDirectory = (kafkaDirectory: string): string => `${resolve(kafkaDirectory)}-gregor`
export const nestedDirectory = (kafkaDirectory: string): string => join(resolve(kafkaDirectory), NESTED_DIRECTORY)

/** A hard-linked segment that Kafka would append to after a restart. */
export interface BorrowedSegment {
  /** Path relative to the log directory. */
  readonly path: string
  /** The number of bytes in this file that Gregor uses. */
  readonly bytes: number
  readonly endOffset: number
  readonly inode: string
}

/** Describes the Kafka node that this node was migrated from. */
export interface Origin {
  readonly kafkaMetadataDir: string
  /** The name and size of the last file in Kafka's metadata log. This value changes if Kafka is started again. */
  readonly kafkaLogEnd: string
  /** Number of directories that were built. */
  readonly folders: number
  /** Identifies the last Kafka process that ran as this broker. Undefined if the node is not a broker. */
  readonly run?: { readonly incarnationId: string; readonly wasKilled: boolean } | undefined
  /** The end of Kafka's metadata log. Set only on controllers. */
  readonly position?: { readonly epoch: number; readonly endOffset: number } | undefined
  /** The `host:port` address of each voter in a dynamic quorum (KIP-853). */
  readonly voters: readonly string[]
}

/** `origin` is written to the metadata directory's marker file as the last step, once everything else is durable. */
export interface Marker {
  readonly origin?: Origin
  readonly borrowed?: readonly BorrowedSegment[]
}
