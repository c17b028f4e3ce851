import { entryOf } from '@gregor/base'
import { perSchema, type Schema } from '@gregor/data'
import { type FileFormat, type Row, type Rows, sizeOf } from '../../formats/write/index.ts'
import type { Chunk, EncodedFile, Spool, SpoolFile } from './ports.ts'

/** A chunk is read back into memory as a whole. */
const CHUNK_BYTES = 64 * 1024

const printSchema = perSchema((schema) =>
  JSON.stringify(schema, (key, value: unknown) => {
    if (typeof value === 'bigint') return String(value)
    return key === 'default' && value instanceof Map ? [...value] : value
  })
)

/** Equal schemas have the same signature, even if they are different objects. */
export const signatureOf = (schema: Schema | null): string => (schema === null ? '' : printSchema(schema))

/** Collects the rows of one file in the spool. */
export class OpenFile {
  readonly path: string
  sizeBytes = 0
  readonly #spooled: SpoolFile
  readonly #schemas: (Schema | null)[] = []
  readonly #schemaIndexes = new Map<string, number>()
  #chunk: Chunk | undefined
  #spooledBytes = 0

  constructor(path: string, spool: Spool) {
    this.path = path
    this.#spooled = spool.create()
  }

  /**
   * `start` is the row's offset. It is passed only if the previous record went to another file. Returns the size of the
   * row.
   */
  add({ schema, value }: Row, start?: number): number {
    const signature = signatureOf(schema)
    const index = entryOf(this.#schemaIndexes, signature, () => this.#schemas.push(schema) - 1)
    this.#chunk ??= { schemas: [], values: [], starts: [] }
    this.#chunk.schemas.push(index)
    this.#chunk.values.push(value)
    if (start !== undefined) this.#chunk.starts.push(start)
    const size = sizeOf(value)
    this.sizeBytes += size
    if (this.sizeBytes - this.#spooledBytes >= CHUNK_BYTES) this.spool()
    return size
  }

  /** Serializes the added rows to the spool and releases them, because they may keep a whole fetch's buffers alive. */
  spool(): void {
    if (this.#chunk !== undefined) this.#spooled.append(this.#chunk)
    this.#chunk = undefined
    this.#spooledBytes = this.sizeBytes
  }

  async encode(
    format: FileFormat,
    columns?: Pick<Rows, 'known' | 'onColumns'>
  ): Promise<{ encoded: EncodedFile; starts: number[] }> {
    this.spool()
    const [schemas, spooled] = [this.#schemas, this.#spooled]
    let starts: number[] = []
    async function* chunks(): AsyncIterable<Row[]> {
      starts = []
      for await (const chunk of spooled.chunks()) {
        for (const start of chunk.starts) starts.push(start)
        yield chunk.values.map((value, at) => ({ schema: schemas[chunk.schemas[at]!]!, value }))
      }
    }
    const encoded = await spooled.store(format.encode({ schemas, chunks, ...columns }))
    return { encoded, starts }
  }

  remove(): Promise<void> {
    return this.#spooled.remove()
  }
}
