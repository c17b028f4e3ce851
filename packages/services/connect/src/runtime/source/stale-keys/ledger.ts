import { createHash } from 'node:crypto'
import { deserialize, serialize } from 'node:v8'
import { entryOf } from '@gregor/base'
import type { NewRecord } from '@gregor/protocol'
import type { Scratch } from '../../scratch.ts'
import type { Owner } from './ownership.ts'

const RECORDS_PER_BUCKET = 20_000
const BUFFERED_CHARACTERS_MAX = 4 << 20

/** What one record says about its key. */
export interface Mention {
  /** Equal for all keys that a reader may decode to the same value. */
  readonly identity: string
  /** The key's bytes in Base64. */
  readonly key: string
  /** A number for the key's schema. */
  readonly form: number
  readonly partition: number
  /** 0 before the read, and 1 for a later record from the topic. Records that come from the writer count up from 2. */
  readonly rank: number
  /** Set for a row from before the read. */
  readonly owner?: Owner | undefined
  /** The place of a later row that may have to be written again. */
  readonly copy?: readonly [position: number, length: number] | undefined
}

export type Copy = Pick<NewRecord, 'value' | 'headers'>

/** The last mentions of the keys that have one identity. */
export class KeyGroup {
  #earlier: Mention[] = []
  readonly #later = new Map<string, Mention>()

  /** The rows from before the read whose keys have not appeared since. */
  get stale(): Mention[] {
    return this.#earlier.filter(({ key, owner }) => owner && !this.#later.has(key))
  }

  /** The current rows whose keys have another schema than a stale one. */
  get twins(): Mention[] {
    return [...this.#later.values()].filter(({ copy }) => copy)
  }

  add(mention: Mention): void {
    const { key, partition, rank, owner } = mention
    if (rank > 0) {
      if ((this.#later.get(key)?.rank ?? 0) > rank) return
      // The twins are written in the order of their last mentions.
      this.#later.delete(key)
      this.#later.set(key, mention)
      return
    }
    // Compaction works within a partition, so a key can be live in several.
    const known = this.#earlier.find((one) => one.key === key && one.partition === partition)
    // A change without a mark belongs to the table that wrote the key before.
    const isInherited = (owner === 'unknown' || owner === 'unmarked') && known?.owner !== undefined
    if (!isInherited) this.#earlier = [...this.#earlier.filter((one) => one !== known), mention]
  }
}

/** Folds mentions by key. They are spread over files by a hash, and only one file's keys are in memory at a time. */
export class Ledger {
  readonly #scratch: Scratch
  readonly #bucketCount: number
  readonly #buffers = new Map<number, string>()
  #buffered = 0
  #copiedBytes = 0
  #bucket = -1
  #groups = new Map<string, KeyGroup>()

  /** `recordCount` is an estimate. */
  constructor(scratch: Scratch, recordCount: number) {
    this.#scratch = scratch
    this.#bucketCount = Math.ceil((recordCount + 1) / RECORDS_PER_BUCKET)
  }

  /** Mentions can also be added while `groups` is iterated. */
  add(mention: Mention): void {
    const bucket = createHash('sha1').update(mention.identity).digest().readUInt32BE() % this.#bucketCount
    if (bucket === this.#bucket) this.#fold(mention)
    if (bucket <= this.#bucket) return
    const line = `${JSON.stringify(mention)}\n`
    this.#buffers.set(bucket, (this.#buffers.get(bucket) ?? '') + line)
    this.#buffered += line.length
    if (this.#buffered >= BUFFERED_CHARACTERS_MAX) this.#flush()
  }

  keep(copy: Copy): Mention['copy'] {
    // Otherwise a view would be stored with all of its buffer.
    const own = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes)
    const headers = copy.headers?.map(({ key, value }) => ({ key, value: own(value) }))
    const bytes = serialize({ value: own(copy.value), headers })
    this.#scratch.append('copies', bytes)
    this.#copiedBytes += bytes.length
    return [this.#copiedBytes - bytes.length, bytes.length]
  }

  copyOf({ copy }: Mention): Copy {
    return deserialize(this.#scratch.read('copies', ...copy!)) as Copy
  }

  /** Yields the groups with stale keys, a file at a time. They follow new mentions until the next ones are requested. */
  async *groups(): AsyncGenerator<KeyGroup[]> {
    for (let bucket = 0; bucket < this.#bucketCount; bucket++) {
      this.#flush()
      this.#bucket = bucket
      this.#groups = new Map()
      for await (const line of this.#scratch.lines(String(bucket))) this.#fold(JSON.parse(line) as Mention)
      yield [...this.#groups.values()].filter(({ stale }) => stale.length > 0)
    }
  }

  close(): void {
    this.#scratch.close()
  }

  #fold(mention: Mention): void {
    entryOf(this.#groups, mention.identity, () => new KeyGroup()).add(mention)
  }

  #flush(): void {
    for (const [bucket, text] of this.#buffers) this.#scratch.append(String(bucket), text)
    this.#buffers.clear()
    this.#buffered = 0
  }
}
