import { asError } from '@gregor/base'
import type { SchemaTag } from '@gregor/data'
import type { Config, Mode } from './config.ts'
import { type Entry, keyOf, parseRecord, recordOf, salvageId, type StoreRecord } from './records.ts'
import type { Version } from './schema.ts'
import { contextOf, defaultContext, isSubject, qualified } from './subject.ts'
import { type VersionKey, versionKeyText, VersionIndex } from './version-index.ts'

export interface LoggedRecord extends StoreRecord {
  readonly offset: number
  readonly timestamp: number
}

interface ContextId {
  readonly context: string
  readonly id: number
}

/** Approximate memory used by one record's objects and index entries, excluding its text. */
const OVERHEAD_BYTES = 1500

/** The registry's state, built from the records in `_schemas`. */
export class RegistryState {
  readonly #bySubject = new VersionIndex(({ subject }) => [subject])
  readonly #byId = new VersionIndex(({ subject, id }) => [idText(contextOf(subject), id)])
  readonly #byGuid = new VersionIndex(({ guid }) => [guid])
  readonly #byReference = new VersionIndex(({ subject: own, references }) =>
    references.map(({ subject, version }) => versionKeyText({ subject: qualified(subject, contextOf(own)), version }))
  )
  readonly #configs = new Map<string, Config>()
  readonly #modes = new Map<string, Mode>()
  readonly #contexts = new Set<string>()
  readonly #highestIds = new Map<string, number>()
  readonly #notedIds = new Map<string, number>()
  readonly #arrivals: ContextId[] = []
  /** Maps Gregor's encoding of a key to any other encodings of the same key that occur in the topic. */
  readonly #foreignKeys = new Map<string, Set<string>>()
  readonly #sizes = new Map<string, number>()
  #bytes = 0
  #sequence = -1

  get configs(): ReadonlyMap<string, Config> {
    return this.#configs
  }

  get modes(): ReadonlyMap<string, Mode> {
    return this.#modes
  }

  /** The highest id in each context, including permanently deleted ids. */
  get highestIds(): ReadonlyMap<string, number> {
    return this.#highestIds
  }

  /** The highest assigned schema ids, which are stored in dedicated NOOP records. */
  get notedIds(): ReadonlyMap<string, number> {
    return this.#notedIds
  }

  /** The ids in the order they were assigned. The list is append-only, so that indexing can resume where it stopped. */
  get arrivals(): readonly ContextId[] {
    return this.#arrivals
  }

  get bytes(): number {
    return this.#bytes
  }

  contexts(): string[] {
    return [...new Set([defaultContext, ...this.#contexts])].sort()
  }

  /** Returns the sorted subjects. All lookups in this class include soft-deleted versions. */
  subjects(): string[] {
    return this.#bySubject.keys().sort()
  }

  /** Returns a subject's versions, oldest first. */
  versionsOf(subject: string): Version[] {
    return this.#bySubject.all(subject).sort((a, b) => a.version - b.version)
  }

  versionsIn(scope: string): Version[] {
    if (isSubject(scope)) return this.versionsOf(scope)
    const subjects = this.#bySubject.keys().filter((subject) => contextOf(subject) === contextOf(scope))
    return subjects.flatMap((subject) => this.versionsOf(subject))
  }

  at(place: VersionKey): Version | undefined {
    return this.#bySubject.find(place.subject, place)
  }

  withId(context: string, id: number): Version[] {
    return this.#byId.all(idText(context, id))
  }

  /** Returns the version that owns this version's id. If an id was assigned twice, the first assignment wins. */
  ownerOfId(version: Version): Version {
    return this.#byId.first(idText(contextOf(version.subject), version.id)) ?? version
  }

  withGuid(guid: string): Version[] {
    return this.#byGuid.all(guid)
  }

  /** Returns the oldest version that has this GUID, or this id in the default context. */
  firstTagged(tag: SchemaTag): Version | undefined {
    return 'id' in tag ? this.#byId.first(idText(defaultContext, tag.id)) : this.#byGuid.first(tag.guid)
  }

  referrersOf(place: VersionKey): Version[] {
    return this.#byReference.all(versionKeyText(place))
  }

  /** A deleted entry needs one tombstone for each encoding of its key, or it would reappear after compaction. */
  recordsOf(entry: Entry): StoreRecord[] {
    const record = recordOf(entry)
    const foreign = record.value === null ? (this.#foreignKeys.get(record.key) ?? []) : []
    return [...Array.from(foreign, (key) => ({ key, value: null })), record]
  }

  /** Applies the next record. If the record is skipped, returns the reason. */
  apply(record: LoggedRecord): string | undefined {
    try {
      const { entry, sequence } = parseRecord(record, record.timestamp)
      if (entry === undefined) return undefined
      const key = keyOf(entry)
      this.#noteSpelling(key, record)
      if (entry.value !== undefined && this.#lostRace(sequence, record.offset)) return undefined
      if (entry.type !== 'DELETE_SUBJECT') this.#noteSize(key, record)
      this.#change(entry)
      return undefined
    } catch (error) {
      const id = salvageId(record)
      if (id !== undefined) this.#change(id)
      return asError(error).message
    }
  }

  /**
   * If two Redpanda nodes write the same sequence number, the second write is ignored. It is not enough to compare the
   * sequence number with the offset, because a copied topic has different offsets.
   */
  #lostRace(sequence: number | undefined, offset: number): boolean {
    if (sequence === undefined) return false
    if (sequence !== offset && sequence <= this.#sequence) return true
    this.#sequence = sequence
    return false
  }

  #noteSpelling(key: string, record: StoreRecord): void {
    if (record.key === key) return
    const spellings = this.#foreignKeys.get(key) ?? new Set()
    if (record.value === null) spellings.delete(record.key)
    else spellings.add(record.key)
    put(this.#foreignKeys, key, spellings.size === 0 ? undefined : spellings)
  }

  #noteSize(key: string, { value }: StoreRecord): void {
    const size = value === null ? undefined : key.length + value.length + OVERHEAD_BYTES
    this.#bytes += (size ?? 0) - (this.#sizes.get(key) ?? 0)
    put(this.#sizes, key, size)
  }

  #change(entry: Entry): void {
    switch (entry.type) {
      case 'SCHEMA':
        return this.#replace(this.at(entry), entry.value)
      case 'CONFIG':
        return put(this.#configs, entry.subject, entry.value)
      case 'MODE':
        return put(this.#modes, entry.subject, entry.value)
      case 'NOOP':
        put(this.#notedIds, entry.context, entry.value)
        return this.#noteId(entry.context, entry.value ?? 0)
      case 'CONTEXT':
        if (entry.value) this.#contexts.add(entry.context)
        else this.#contexts.delete(entry.context)
        return
      case 'DELETE_SUBJECT':
        for (const version of this.versionsOf(entry.subject)) {
          if (version.version <= (entry.value ?? 0)) this.#replace(version, { ...version, deleted: true })
        }
        return
      case 'CLEAR_SUBJECT':
        for (const version of this.versionsIn(entry.subject)) {
          if (entry.value && version.deleted) this.#replace(version, undefined)
        }
    }
  }

  #replace(before: Version | undefined, after: Version | undefined): void {
    for (const index of [this.#bySubject, this.#byId, this.#byGuid, this.#byReference]) index.replace(before, after)
    if (after === undefined) return
    const context = contextOf(after.subject)
    this.#contexts.add(context)
    this.#noteId(context, after.id)
    if (this.ownerOfId(after) === after) this.#arrivals.push({ context, id: after.id })
  }

  #noteId(context: string, id: number): void {
    this.#highestIds.set(context, Math.max(id, this.#highestIds.get(context) ?? 0))
  }
}

const idText = (context: string, id: number): string => `${id} ${context}`

function put<Value>(map: Map<string, Value>, key: string, value: Value | undefined): void {
  if (value === undefined) map.delete(key)
  else map.set(key, value)
}
