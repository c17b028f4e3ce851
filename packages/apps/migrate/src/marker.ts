import { join, resolve } from 'node:path'

/** In each folder that `gregor migrate` builds. */
export const MARKER_FILE = 'from-kafka.json'
/** Beside the marker of a controller's metadata folder: Kafka's metadata, as a batch of Gregor's records. */
export const RECORDS_FILE = 'from-kafka.metadata'
/** In the metadata directory, until the check of the first start is finished: what Kafka's files hold. */
export const INVENTORY_FILE = 'from-kafka.inventory.json'
/** Beside it: the result of that check. */
export const CHECK_FILE = 'from-kafka.check.json'
export const KAFKA_METADATA_FOLDER = '__cluster_metadata-0'

/**
 * Gregor's directory inside one of Kafka. Kafka does not start if a log dir has a subdirectory that is not named like a
 * partition. It reads this name as a copy of its metadata log, which it neither loads nor deletes.
 */
export const INSIDE_FOLDER = `${KAFKA_METADATA_FOLDER}.gregor-future`

export const folderBeside = (kafkaFolder: string): string => `${resolve(kafkaFolder)}-gregor`
export const folderInside = (kafkaFolder: string): string => join(resolve(kafkaFolder), INSIDE_FOLDER)

/** A linked segment to which Kafka appends when it runs again. */
export interface BorrowedSegment {
  /** Within the log dir. */
  readonly path: string
  /** What belongs to Gregor. */
  readonly bytes: number
  readonly endOffset: number
  readonly inode: string
}

/** Where a node comes from. */
export interface Origin {
  readonly kafkaMetadataDir: string
  /** Name and size of the last file of Kafka's metadata log, which change as soon as Kafka runs again. */
  readonly kafkaLogEnd: string
  /** How many folders were built. */
  readonly folders: number
  /** Of a broker: its last run. */
  readonly run?: { readonly incarnationId: string; readonly wasKilled: boolean } | undefined
  /** Of a controller: where its metadata log ended. */
  readonly position?: { readonly epoch: number; readonly endOffset: number } | undefined
  /** `host:port` of the voters of a dynamic quorum (KIP-853). */
  readonly voters: readonly string[]
}

/** It is written first without `origin`. The marker of the metadata folder gets it last, when everything else is durable. */
export interface Marker {
  readonly origin?: Origin
  readonly borrowed?: readonly BorrowedSegment[]
}
