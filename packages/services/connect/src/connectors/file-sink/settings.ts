import type { FormatSettings } from '../../formats/write/format.ts'

/** Determines which subdirectory of a topic's directory a record is written to. */
export type Partitioner =
  | { readonly by: 'nothing' | 'partition' }
  | { readonly by: 'fields'; readonly fields: readonly string[] }
  /** `pattern` is in the syntax of Joda-Time. Times are rounded down to a multiple of `durationMs` first. */
  | { readonly by: 'time'; readonly pattern: string; readonly durationMs: number }

/** The common settings into which the config keys of all three connectors are translated. */
export interface SinkSettings {
  readonly format: FormatSettings
  readonly partitioner: Partitioner
  /** The source of a record's time. A field name can use dot notation to refer to a nested field. */
  readonly time: 'clock' | 'record' | { readonly field: string }
  readonly timeZone: string
  readonly naming: { readonly delimiter: string; readonly offsetDigits: number; readonly extension: string }
  readonly tombstones: 'write' | 'ignore' | 'fail'
  /** If set, records with different schemas go to different files. */
  readonly separatesSchemas: boolean
  /** A partition's open files are closed when one of these limits is reached. Infinity turns a limit off. */
  readonly limits: {
    readonly fileBytes: number
    readonly records: number
    readonly ageMs: number
    /** The maximum time between the first record of a file set and a later record. */
    readonly spanMs: number
    /** Files are closed at multiples of this wall-clock interval, counted from midnight. */
    readonly scheduleMs: number
    /** The limit on the total size of a task's open files. */
    readonly spoolBytes: number
  }
}

/** Returns the extension that Confluent's connector uses, such as `.snappy.parquet` or `.json.gz`. */
export function extensionOf({ name, compression }: FormatSettings, plain = `.${name}`): string {
  if (name === 'avro' || compression === 'none') return plain
  const short = compression === 'gzip' ? '.gz' : '.snappy'
  return name === 'parquet' ? short + plain : plain + short
}
