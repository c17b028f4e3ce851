import { asError } from '@gregor/base'
import { internalTopics } from '@gregor/metadata'
import {
  attributesOf,
  ControlRecordType,
  controlRecordTypeOf,
  decodeVersioned,
  isControl,
  isTransactional,
  producerIdOf,
  recordsOf
} from '@gregor/protocol'
import { decodeGroupMetadataValue } from '@gregor/protocol/messages/group-metadata-value'
import { decodeShareSnapshotValue } from '@gregor/protocol/messages/share-snapshot-value'
import { decodeShareUpdateValue } from '@gregor/protocol/messages/share-update-value'
import { decodeTransactionLogValue } from '@gregor/protocol/messages/transaction-log-value'
import { type Entry, entryId, type EntryKey, NO_OFFSET, shareStateValue, transactionValue } from './inventory.ts'
import { entryKeyOf } from './kafka-keys.ts'

export const DECOMPRESSED_BYTES_MAX = 256 * 1024 * 1024
const OFFSET_KEY_PREFIX = '\u0000\u0001'
const SHARE_UPDATE_TYPE = 1
/** Transaction state names, indexed by the state code in the log records. */
const transactionStates = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort', 'CompleteCommit', 'CompleteAbort']

/** Marks a key whose latest record would be skipped by the coordinator. */
export interface SkippedRecord {
  readonly key: Buffer
  readonly offset: number
  /** Why the record cannot be decoded. Undefined if the record type is unknown to the coordinator. */
  readonly problem: string | undefined
}

interface StoredEntry extends Entry {
  /** Member ids. Set only for classic groups. */
  readonly members?: readonly string[]
  readonly shareState?: { readonly stateEpoch: number; readonly startOffset: number }
}

interface KeyedRecord {
  readonly key: Buffer
  readonly value: Buffer | null
  readonly offset: number
}

/** Replays one partition of a coordinator topic as Kafka would. Keeps only the state that will be verified. */
export class EntryReplay {
  readonly #skipped = new Map<string, SkippedRecord>()
  readonly #topic: string
  readonly #decode: (key: Buffer, value: Buffer | null) => unknown
  readonly #entries = new Map<string, StoredEntry>()
  /** The offsets that belong to open transactions, keyed by entry id and producer id. */
  readonly #pending = new Map<string, Map<number, Entry>>()
  /**
   * The latest record for each key, provided that the record supersedes all earlier records with that key. Decoding is
   * deferred, so most records never have to be decoded.
   */
  readonly #deferred = new Map<string, Omit<KeyedRecord, 'key'>>()
  /** Keys that were written in a transaction. Their records and markers must be applied in order. */
  readonly #transactional = new Set<string>()

  /** `decode` is the coordinator's decoder, used only to detect records that the coordinator cannot read. */
  constructor(topic: string, decode: (key: Buffer, value: Buffer | null) => unknown) {
    this.#topic = topic
    this.#decode = decode
  }

  batch(buffer: Buffer, at: number, startOffset: number): void {
    const attributes = attributesOf(buffer, at)
    const producerId = isTransactional(attributes) ? producerIdOf(buffer, at) : undefined
    for (const { key, value, offset } of recordsOf(buffer, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX })) {
      if (offset < startOffset || key === null) continue
      if (isControl(attributes)) this.#endTransaction(producerIdOf(buffer, at), key, offset)
      else this.#deferOrApply({ key, value, offset }, producerId)
    }
  }

  /** Returns the final state. Call this after the last batch. */
  finish(): { readonly entries: Entry[]; readonly skipped: SkippedRecord[] } {
    for (const key of this.#deferred.keys()) this.#applyDeferred(key)
    return { entries: this.#listEntries(), skipped: [...this.#skipped.values()] }
  }

  #deferOrApply(record: KeyedRecord, producerId: number | undefined): void {
    const { key, value, offset } = record
    const text = key.toString('latin1')
    if (producerId !== undefined) {
      this.#applyDeferred(text)
      this.#transactional.add(text)
    }
    const replacesAll =
      this.#topic === internalTopics.transactionState ||
      (this.#topic === internalTopics.consumerOffsets && text.startsWith(OFFSET_KEY_PREFIX))
    // The value is copied, because a view would keep the whole read buffer in memory.
    if (replacesAll && !this.#transactional.has(text))
      this.#deferred.set(text, { value: value && Buffer.from(value), offset })
    else this.#record(record, producerId)
  }

  #applyDeferred(key: string): void {
    const record = this.#deferred.get(key)
    if (record === undefined) return
    this.#deferred.delete(key)
    this.#record({ ...record, key: Buffer.from(key, 'latin1') }, undefined)
  }

  #listEntries(): Entry[] {
    const all = new Map(this.#entries)
    for (const [id, byProducer] of this.#pending) {
      const open = [...byProducer.values()]
      const committed = all.get(id) ?? { ...open[0]!, value: NO_OFFSET }
      all.set(id, { ...committed, pending: open.map(({ value }) => value) })
    }
    return [...all.values()].flatMap(({ members = [], ...entry }) => [
      entry,
      ...members.map((item): Entry => ({ ...entry, kind: 'member', item }))
    ])
  }

  #record(record: KeyedRecord, producerId: number | undefined): void {
    const { key, value, offset } = record
    const skip = (problem: string | undefined): void => {
      if (value !== null) this.#skipped.set(key.toString('latin1'), { key: Buffer.from(key), offset, problem })
    }
    if (this.#skipped.size > 0) this.#skipped.delete(key.toString('latin1'))
    try {
      const entryKey = entryKeyOf(this.#topic, key)
      if (entryKey !== undefined) this.#apply(entryKey, record, producerId)
      if (this.#decode(key, value) === undefined) skip(undefined)
    } catch (error) {
      skip(asError(error).message)
    }
  }

  #apply(entryKey: EntryKey, { key, value, offset }: KeyedRecord, producerId: number | undefined): void {
    const id = entryId(entryKey)
    const previous = this.#entries.get(id)
    if (value === null) {
      this.#pending.delete(id)
      // A tombstone for a classic group does not delete the consumer group that replaced it.
      if (previous?.protocol === entryKey.protocol) this.#entries.delete(id)
      return
    }
    const entry = { ...entryKey, ...contentOf(entryKey, { key, value }, previous), recordOffset: offset }
    if (producerId === undefined) {
      this.#pending.delete(id)
      this.#entries.set(id, entry)
    } else {
      this.#pending.set(id, (this.#pending.get(id) ?? new Map<number, Entry>()).set(producerId, entry))
    }
  }

  #endTransaction(producerId: number, marker: Buffer, offset: number): void {
    const commits = controlRecordTypeOf(marker) === ControlRecordType.COMMIT
    for (const [id, byProducer] of this.#pending) {
      const entry = byProducer.get(producerId)
      if (entry === undefined) continue
      byProducer.delete(producerId)
      if (commits) {
        this.#entries.set(id, { ...entry, recordOffset: offset })
        // The most recently written record wins, regardless of which transaction ends last.
        for (const [other, { recordOffset }] of byProducer)
          if (recordOffset < entry.recordOffset) byProducer.delete(other)
      }
      if (byProducer.size === 0) this.#pending.delete(id)
    }
  }
}

function contentOf(
  { kind, protocol }: EntryKey,
  { key, value }: { readonly key: Buffer; readonly value: Buffer },
  previous: StoredEntry | undefined
): Pick<StoredEntry, 'value' | 'members' | 'shareState'> {
  if (kind === 'offset') return { value: String(Number(value.readBigInt64BE(2))) }
  if (kind === 'transaction') {
    const record = decodeVersioned(decodeTransactionLogValue, value)
    const state = transactionStates[record.transactionStatus] ?? `state ${record.transactionStatus}`
    const partitions = (record.transactionPartitions ?? []).flatMap(({ topic, partitionIds }) =>
      partitionIds.map((partition) => `${topic}-${partition}`)
    )
    return { value: transactionValue({ ...record, state, partitions }) }
  }
  if (kind === 'share partition') {
    const { stateEpoch, startOffset } =
      key.readInt16BE() === SHARE_UPDATE_TYPE
        ? updatedShareState(previous?.shareState, value)
        : decodeVersioned(decodeShareSnapshotValue, value)
    return { value: shareStateValue({ stateEpoch, startOffset }), shareState: { stateEpoch, startOffset } }
  }
  const classic = protocol === 'classic' ? decodeVersioned(decodeGroupMetadataValue, value) : undefined
  return { value: `protocol ${protocol}`, members: classic?.members.map(({ memberId }) => memberId) ?? [] }
}

function updatedShareState(state: StoredEntry['shareState'], update: Buffer): NonNullable<StoredEntry['shareState']> {
  const { startOffset } = decodeVersioned(decodeShareUpdateValue, update)
  return { stateEpoch: state?.stateEpoch ?? 0, startOffset: Math.max(startOffset, state?.startOffset ?? -1) }
}
