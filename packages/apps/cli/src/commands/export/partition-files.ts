import { join } from 'node:path'
import type { FileHandle, FileSystem } from '@gregor/base'
import { partitionText, type TopicPartition } from '@gregor/client'
import type { KafkaRecord } from '@gregor/protocol'
import { copyRecord } from '../consume/print-record.ts'
import { ParquetEncoder } from './parquet-encoder.ts'

/** Approximate memory overhead of the objects for one record or header. */
const OVERHEAD_BYTES = 200

export interface Destination {
  readonly fileSystem: FileSystem
  readonly folder: string
  /**
   * Only one row group is in memory at a time. A file is closed after the row group that brings its size to
   * `fileBytes`.
   */
  readonly limits?: { readonly rowGroupBytes: number; readonly fileBytes: number }
}

const defaultLimits = { rowGroupBytes: 16 << 20, fileBytes: 256 << 20 }

export interface ExportedFile {
  readonly name: string
  readonly partition: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly records: number
  readonly bytes: number
}

interface OpenFile {
  readonly handle: FileHandle
  readonly encoder: ParquetEncoder
  file: ExportedFile
}

export const isFileOf = (place: TopicPartition, name: string): boolean =>
  name.replace(/-\d{20}\.parquet$/, '') === partitionText(place) && name.endsWith('.parquet')

/** Writes a partition's records to Parquet files. Each file stays hidden until it is complete. */
export class PartitionFiles {
  readonly finished: ExportedFile[] = []
  readonly #place: TopicPartition
  readonly #destination: Required<Destination>
  #rows: KafkaRecord[] = []
  #rowBytes = 0
  #open: OpenFile | undefined

  constructor(place: TopicPartition, destination: Destination) {
    this.#place = place
    this.#destination = { limits: defaultLimits, ...destination }
  }

  /** Adds the records with offsets below `endOffset`. */
  async add(records: Iterable<KafkaRecord>, endOffset: number): Promise<void> {
    const { rowGroupBytes, fileBytes } = this.#destination.limits
    for (const record of records) {
      if (record.offset >= endOffset) return
      this.#rows.push(copyRecord(record))
      this.#rowBytes += weightOf(record)
      if (this.#rowBytes < rowGroupBytes) continue
      await this.#writeRows()
      if (this.#open!.file.bytes >= fileBytes) await this.finish()
    }
  }

  async finish(): Promise<void> {
    if (this.#rows.length > 0) await this.#writeRows()
    const open = this.#open
    if (open === undefined) return
    const { fileSystem, folder } = this.#destination
    await append(open, open.encoder.footer())
    await open.handle.sync()
    await open.handle.close()
    await fileSystem.rename(this.#hiddenPath(open.file.name), join(folder, open.file.name))
    this.#open = undefined
    this.finished.push(open.file)
  }

  async discard(): Promise<void> {
    if (this.#open === undefined) return
    await this.#open.handle.close().catch(() => {})
    await this.#destination.fileSystem.remove(this.#hiddenPath(this.#open.file.name))
  }

  async #writeRows(): Promise<void> {
    const rows = this.#rows
    this.#rows = []
    this.#rowBytes = 0
    const open = (this.#open ??= await this.#begin(rows[0]!.offset))
    await append(open, open.encoder.rowGroup(this.#place.partition, rows))
    open.file = { ...open.file, lastOffset: rows.at(-1)!.offset, records: open.file.records + rows.length }
  }

  async #begin(firstOffset: number): Promise<OpenFile> {
    const { fileSystem } = this.#destination
    const name = `${partitionText(this.#place)}-${String(firstOffset).padStart(20, '0')}.parquet`
    // An export that was killed may have left behind a hidden file with this name.
    await fileSystem.remove(this.#hiddenPath(name))
    return {
      handle: await fileSystem.open(this.#hiddenPath(name), 'create'),
      encoder: new ParquetEncoder(),
      file: { name, partition: this.#place.partition, firstOffset, lastOffset: firstOffset, records: 0, bytes: 0 }
    }
  }

  /** Spark, Hive and Arrow skip names that begin with a dot. */
  #hiddenPath(name: string): string {
    return join(this.#destination.folder, `.${name}.part`)
  }
}

async function append(open: OpenFile, bytes: Uint8Array): Promise<void> {
  await open.handle.write([bytes], open.file.bytes)
  open.file = { ...open.file, bytes: open.file.bytes + bytes.length }
}

function weightOf({ key, value, headers }: KafkaRecord): number {
  return [{ key, value }, ...headers].reduce(
    (bytes, part) => bytes + OVERHEAD_BYTES + (part.key?.length ?? 0) + (part.value?.length ?? 0),
    0
  )
}
