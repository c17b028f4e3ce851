import { join, resolve } from 'node:path'

/** Written to each directory that `gregor migrate` builds. */
export const MARKER_FILE = 'from-kafka.json'
/** Kafka's metadata as a batch of Gregor records, stored in a controller's metadata directory. */
export const RECORDS_FILE = 'from-kafka.metadata'
/** The inventory of Kafka's files. It stays in the metadata directory until the check on the first start is done. */
export const INVENTORY_FILE = 'from-kafka.inventory.json'
/** The result of the check that runs on the first start. It is stored next to the inventory. */
export const CHECK_FILE = 'from-kafka.check.json'
export const KAFKA_METADATA_DIRECTORY = '__cluster_metadata-0'

/**
 * The name of a Gregor directory that is nested inside a Kafka directory. Kafka refuses to start if a log directory has
 * a subdirectory that is not named like a partition. With this name, Kafka assumes that the directory is a copy of its
 * metadata log, and neither loads nor deletes it.
 */
export const NESTED_DIRECTORY = `${KAFKA_METADATA_DIRECTORY}.gregor-future`

export const siblingDirectory = (kafkaDirectory: string): string => `${resolve(kafkaDirectory)}-gregor`
export const nestedDirectory = (kafkaDirectory: string): string => join(resolve(kafkaDirectory), NESTED_DIRECTORY)

/** A hard-linked segment that Kafka would append to if Kafka were restarted. */
export interface BorrowedSegment {
  /** Path relative to the log directory. */
  readonly path: string
  /** The length of the part of the file that Gregor uses. */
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
  /** `host:port` of the voters of a dynamic quorum (KIP-853). */
  readonly voters: readonly string[]
}

/** `origin` is initially absent. It is added to the metadata directory's marker once everything else is durable. */
export interface Marker {
  readonly origin?: Origin
  readonly borrowed?: readonly BorrowedSegment[]
}
