import { rename } from 'node:fs/promises'
import type { Logger, ShortageRetry } from '@gregor/base'
import { Level } from 'level'
import type { Entry, Snapshot } from 'raft-ts'
import {
  DamagedRaftLogError,
  RaftStorageError,
  type QuorumOrigin,
  type RaftStorage,
  type RaftWrite,
  type StoredRaft
} from '../raft/raft-storage.ts'
import { checkContiguous, checkIntact, explained, foreignDirectory } from './check-raft-log.ts'
import { ContentChecksum } from './content-checksum.ts'
import { EndMark, type LogEnd } from './end-mark.ts'
import { backUpDirectory } from './directory-backup.ts'
import {
  decodeEntry,
  decodeHardState,
  decodeOrigin,
  decodeSeal,
  decodeSnapshot,
  encodeEntry,
  encodeHardState,
  encodeOrigin,
  encodeSeal,
  encodeSnapshot,
  type Seal
} from './raft-record-codec.ts'

export interface LevelRaftStorageOptions {
  /** The directory of the metadata log. It is created if it does not exist. */
  readonly directory: string
  readonly nodeId: number
  /** The `directory.id` of the log dir that holds the metadata log. */
  readonly directoryId: string
  /**
   * True if this node has been a member of the quorum. In that case, an empty log means that the log was lost. The node
   * no longer knows how it voted or what it acknowledged, so it must not rejoin as if nothing had happened.
   */
  readonly expectExisting: boolean
  /**
   * False if the last writer may be 0.1.0, which does not write seals or end markers. In that case, any
   * existing seals and end markers are ignored.
   */
  readonly sealed: boolean
}

/** Format version 2 added the origin record. Seals did not need a new version, because 0.1.0 ignores them. */
const FORMAT_VERSION = 2
const keys = {
  format: 'format',
  origin: 'origin',
  state: 'state',
  snapshot: 'snapshot',
  seal: 'seal',
  entry: 'entry/'
} as const

type Batch = ({ type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string })[]

/** The content of the database, still encoded. */
interface Content {
  readonly named: ReadonlyMap<string, Uint8Array>
  readonly entries: readonly Entry[]
  readonly seal: Seal | undefined
}

const nothing: StoredRaft = { origin: undefined, hardState: undefined, snapshot: undefined, entries: [] }

/** If a node cannot write its metadata log for this long, it exits so that another controller can take over. */
const SHORTAGE_MS_MAX = 10_000

/**
 * Stores Raft state in LevelDB, and syncs each write that must be durable. If `retry` is set, a write is retried for a
 * limited time when the process or the disk runs out of resources.
 */
export function createLevelRaftStorage(
  options: LevelRaftStorageOptions,
  logger: Logger,
  retry?: ShortageRetry
): RaftStorage {
  return new LevelRaftStorage(options, logger, retry)
}

class LevelRaftStorage implements RaftStorage {
  readonly #options: LevelRaftStorageOptions
  readonly #logger: Logger
  readonly #retry: ShortageRetry | undefined
  /** A Level instance opens its database as soon as the instance is created. */
  #db!: Level<string, Uint8Array>
  /** The range of stored entries, from #first to #last. It is empty if #last < #first. */
  #first = 1
  #last = 0
  #sum = new ContentChecksum()
  /** The write sequence number. It keeps increasing across restarts. */
  #sequence = 0
  #mark: EndMark | undefined
  /** The last write that this process completed successfully. */
  #written: LogEnd = { sequence: 0, index: 0 }
  /** True if a write failed and may have been partially stored. */
  #isTorn = false
  /** True if the directory's content is unreliable. The content is kept until this node rejoins the quorum. */
  #lost = false

  constructor(options: LevelRaftStorageOptions, logger: Logger, retry: ShortageRetry | undefined) {
    this.#options = options
    this.#logger = logger
    this.#retry = retry
  }

  async load(): Promise<StoredRaft> {
    const { directory, sealed } = this.#options
    const end = await EndMark.read(this.#markPath)
    this.#sequence = end?.sequence ?? 0
    const files = await backUpDirectory(directory)
    let content: Content | undefined
    this.#db = databaseIn(directory)
    try {
      await this.#db.open()
      content = await this.#read()
      const stored = this.#decode(content, sealed ? end : undefined)
      await files.drop()
      // From now on, every write to the log includes a seal.
      if (!sealed && stored.origin !== undefined) await this.#commit([], true)
      return stored
    } catch (error) {
      await this.#db.close()
      const { reason, kind } = explained(error)
      if (kind === 'locked') await files.drop()
      else await files.restore()
      if (error instanceof RaftStorageError && kind !== 'damage') throw error
      if (kind !== 'damage') {
        throw new RaftStorageError(`cannot open the metadata log in ${directory}: ${reason}`, { cause: error })
      }
      this.#lost = true
      return { ...nothing, lost: { reason, remedy: this.#remedy(content) } }
    }
  }

  async write({ origin, snapshot, entries, hardState, sync }: RaftWrite): Promise<void> {
    if (this.#lost) await this.#startEmpty()
    const batch: Batch = []
    if (origin !== undefined) this.#putOrigin(origin, batch)
    if (snapshot !== undefined) this.#replaceAll(snapshot, batch)
    this.#append(entries, batch)
    if (hardState !== undefined) this.#put(keys.state, encodeHardState(hardState), batch)
    if (batch.length > 0) await this.#commit(batch, sync || origin !== undefined)
  }

  async compact(snapshot: Snapshot, firstIndex: number): Promise<void> {
    const batch: Batch = []
    this.#put(keys.snapshot, encodeSnapshot(snapshot), batch)
    const first = this.#first
    for (; this.#first < firstIndex && this.#first <= this.#last; this.#first++) {
      batch.push({ type: 'del', key: entryKey(this.#first) })
    }
    this.#sum.shift(this.#first - first)
    await this.#commit(batch, true)
  }

  async close(): Promise<void> {
    await this.#db.close()
    await this.#mark?.close()
  }

  get #markPath(): string {
    return `${this.#options.directory}.end`
  }

  /** Atomically writes `batch` together with the resulting checksum. */
  async #commit(batch: Batch, sync: boolean): Promise<void> {
    const end: LogEnd = { sequence: ++this.#sequence, index: this.#last }
    const seal = encodeSeal({ sequence: end.sequence, sum: this.#sum.total })
    await this.#retryOnShortage(async () => {
      if (this.#isTorn) await this.#reopen()
      this.#isTorn = true
      // If there are only a few operations, a chained batch is cheaper than an array.
      const chain = this.#db.batch()
      for (const change of batch) {
        if (change.type === 'put') chain.put(change.key, change.value)
        else chain.del(change.key)
      }
      await chain.put(keys.seal, seal).write({ sync })
      this.#isTorn = false
    })
    this.#written = end
    if (!sync) return
    this.#mark ??= await this.#retryOnShortage(() => EndMark.open(this.#markPath, end))
    this.#mark.note(end)
  }

  #retryOnShortage<Value>(work: () => Promise<Value>): Promise<Value> {
    if (this.#retry === undefined) return work()
    this.#retry.waitUpTo(SHORTAGE_MS_MAX)
    return this.#retry.run(this.#options.directory, work)
  }

  /**
   * After an incomplete write, LevelDB would keep appending after the partial record, and the next startup would treat
   * all later records as damaged. Reopening the database drops the partial record. The reopened database must match
   * either the state before the write or the state after it.
   */
  async #reopen(): Promise<void> {
    const { directory } = this.#options
    await this.#db.close()
    const files = await backUpDirectory(directory)
    this.#db = databaseIn(directory)
    try {
      await this.#db.open()
      const sum = new ContentChecksum()
      let seal: Seal | undefined
      for await (const [key, value] of this.#db.iterator()) {
        if (key === keys.seal) seal = decodeSeal(value)
        else sum.set(key, value)
      }
      if (this.#written.sequence > 0) checkIntact(seal, sum.total, this.#written)
    } catch (error) {
      await this.#db.close()
      await files.restore()
      throw error
    }
    await files.drop()
  }

  /** Returns advice that tells the operator what to do if no other node has a copy of the metadata. */
  #remedy(content: Content | undefined): string {
    const restore = `restore ${this.#options.directory} from a backup`
    try {
      const { entries, snapshot } = this.#decode(content!, undefined)
      const last = entries.at(-1)?.index ?? snapshot?.index ?? 0
      return `${restore}, or remove ${this.#markPath} to continue with what is left; changes to topics and settings after entry ${last} will then be lost`
    } catch {
      return restore
    }
  }

  /** Keeps the old directory, because it may hold the only copy of the data and the disk errors may be spurious. */
  async #startEmpty(): Promise<void> {
    const { directory } = this.#options
    const aside = `${directory}.${Date.now()}-damaged`
    const found = await rename(directory, aside).then(
      () => true,
      (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOENT') throw error
        return false
      }
    )
    if (found)
      this.#logger.warn(
        { folder: aside },
        'the damaged metadata log was moved to another directory: remove it when it is no longer needed'
      )
    this.#db = databaseIn(directory)
    await this.#db.open()
    this.#sum = new ContentChecksum()
    this.#first = 1
    this.#last = 0
    this.#written = { sequence: 0, index: 0 }
    this.#lost = false
  }

  async #read(): Promise<Content> {
    const named = new Map<string, Uint8Array>()
    const entries: Entry[] = []
    let seal: Seal | undefined
    for await (const [key, value] of this.#db.iterator()) {
      if (key === keys.seal) {
        seal = decodeSeal(value)
      } else if (key.startsWith(keys.entry)) {
        entries.push(decodeEntry(indexOf(key), value))
        this.#sum.push(key, value)
      } else {
        named.set(key, value)
        this.#sum.set(key, value)
      }
    }
    this.#first = entries[0]?.index ?? 1
    this.#last = entries.at(-1)?.index ?? 0
    this.#sequence = Math.max(this.#sequence, seal?.sequence ?? 0)
    return { named, entries, seal }
  }

  #decode({ named, entries, seal }: Content, end: LogEnd | undefined): StoredRaft {
    const { directory, nodeId, directoryId, expectExisting } = this.#options
    if (named.size + entries.length === 0) {
      if (!expectExisting) return nothing
      throw new DamagedRaftLogError(
        `the metadata log in ${directory} is missing, although node ${nodeId} was already a member of the quorum`
      )
    }
    if (end !== undefined) checkIntact(seal, this.#sum.total, end)
    const format = named.get(keys.format)
    if (format !== undefined) this.#checkFormat(format)
    const [origin, state, snapshot] = [keys.origin, keys.state, keys.snapshot].map((key) => named.get(key))
    if (format === undefined || origin === undefined) {
      throw new DamagedRaftLogError('the origin record of the metadata log is missing')
    }
    const stored = {
      origin: decodeOrigin(origin),
      hardState: state && decodeHardState(state),
      snapshot: snapshot && decodeSnapshot(snapshot),
      entries
    }
    checkContiguous(stored)
    if (stored.origin.directoryId !== directoryId) throw foreignDirectory(stored.origin, directoryId)
    return stored
  }

  #checkFormat(stored: Uint8Array): void {
    const { directory, nodeId } = this.#options
    const { version, nodeId: owner } = JSON.parse(Buffer.from(stored).toString()) as { version: number; nodeId: number }
    if (version !== FORMAT_VERSION) {
      throw new RaftStorageError(
        `the metadata log in ${directory} has format ${version}, but this version supports ${FORMAT_VERSION}: start the version of Gregor that wrote it, or remove all log.dirs and the metadata.log.dir of this node and let it join as a new node`
      )
    }
    if (owner !== nodeId) {
      throw new RaftStorageError(
        `the metadata log in ${directory} belongs to node ${owner}, but node.id is ${nodeId}: correct log.dirs or node.id`
      )
    }
  }

  #putOrigin(origin: QuorumOrigin, batch: Batch): void {
    const format = Buffer.from(JSON.stringify({ version: FORMAT_VERSION, nodeId: this.#options.nodeId }))
    this.#put(keys.format, format, batch)
    this.#put(keys.origin, encodeOrigin(origin), batch)
  }

  #put(key: string, value: Uint8Array, batch: Batch): void {
    this.#sum.set(key, value)
    batch.push({ type: 'put', key, value })
  }

  #replaceAll(snapshot: Snapshot, batch: Batch): void {
    this.#truncate(this.#first, batch)
    this.#put(keys.snapshot, encodeSnapshot(snapshot), batch)
    this.#first = snapshot.index + 1
    this.#last = snapshot.index
  }

  #append(entries: readonly Entry[], batch: Batch): void {
    for (const entry of entries) {
      this.#truncate(entry.index, batch)
      if (this.#last < this.#first) this.#first = entry.index
      this.#last = entry.index
      const [key, value] = [entryKey(entry.index), encodeEntry(entry)]
      this.#sum.push(key, value)
      batch.push({ type: 'put', key, value })
    }
  }

  #truncate(from: number, batch: Batch): void {
    for (; this.#last >= from && this.#last >= this.#first; this.#last--) {
      this.#sum.pop()
      batch.push({ type: 'del', key: entryKey(this.#last) })
    }
  }
}

function databaseIn(directory: string): Level<string, Uint8Array> {
  return new Level(directory, { keyEncoding: 'utf8', valueEncoding: 'buffer' })
}

/** Keys sort in index order. */
function entryKey(index: number): string {
  return keys.entry + index.toString(16).padStart(14, '0')
}

function indexOf(key: string): number {
  const index = Number.parseInt(key.slice(keys.entry.length), 16)
  if (!(index > 0) || entryKey(index) !== key) throw new DamagedRaftLogError(`${key} is not a key of the metadata log`)
  return index
}
