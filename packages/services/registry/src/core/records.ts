import { guidOfBytes } from '@gregor/data'
import { type Config, type Mode, readConfig, readMode } from './config.ts'
import { type Fields, flagIn, integerIn, isFields, required, textIn } from './fields.ts'
import { contentFields, guidOf, readContent, type Version } from './schema.ts'
import { contextOf, globalScope, qualified } from './subject.ts'

/** A record in `_schemas`. Key and value are JSON, and a null value is a tombstone. */
export interface StoreRecord {
  readonly key: string
  readonly value: string | null
}

export const noopRecord: StoreRecord = { key: '{"keytype":"NOOP","magic":0}', value: null }

/** The decoded content of a record. An undefined value is a tombstone. */
export type Entry =
  | {
      readonly type: 'SCHEMA'
      readonly subject: string
      readonly version: number
      readonly value?: Version | undefined
    }
  | { readonly type: 'CONFIG'; readonly subject: string; readonly value?: Config | undefined }
  | { readonly type: 'MODE'; readonly subject: string; readonly value?: Mode | undefined }
  | { readonly type: 'CONTEXT'; readonly context: string; readonly value?: true | undefined }
  /** Soft-deletes the versions up to `value`. */
  | { readonly type: 'DELETE_SUBJECT'; readonly subject: string; readonly value?: number | undefined }
  /** Permanently removes the soft-deleted versions in the given scope. */
  | { readonly type: 'CLEAR_SUBJECT'; readonly subject: string; readonly value?: true | undefined }
  /**
   * Stores the highest id ever assigned in a context. Other registry implementations skip a NOOP without reading its
   * value. Their own NOOPs have no subject, so compaction never replaces this record with one of theirs.
   */
  | { readonly type: 'NOOP'; readonly context: string; readonly value?: number | undefined }

/** Encodes the key exactly as Confluent's registry does. Field order matters, because compaction compares bytes. */
export function keyOf(entry: Entry): string {
  const keytype = entry.type
  switch (entry.type) {
    case 'SCHEMA':
      return JSON.stringify({ keytype, subject: entry.subject, version: entry.version, magic: 1 })
    case 'CONTEXT':
      return JSON.stringify({ keytype, tenant: 'default', context: entry.context, magic: 0 })
    case 'NOOP':
      return JSON.stringify({ keytype, subject: `:${entry.context}:`, magic: 0 })
    default:
      return JSON.stringify({ keytype, subject: subjectField(entry), magic: 0 })
  }
}

export function recordOf(entry: Entry): StoreRecord {
  return { key: keyOf(entry), value: entry.value === undefined ? null : JSON.stringify(valueOf(entry)) }
}

const subjectField = ({ subject }: { readonly subject: string }): string | undefined =>
  subject === globalScope ? undefined : subject

function valueOf(entry: Entry): Fields {
  switch (entry.type) {
    case 'SCHEMA':
      return versionFields(entry.value!)
    case 'CONFIG':
      return { subject: subjectField(entry), ...entry.value }
    case 'MODE':
      return { subject: subjectField(entry), mode: entry.value }
    case 'CONTEXT':
      return { tenant: 'default', context: entry.context }
    case 'DELETE_SUBJECT':
      return { subject: entry.subject, version: entry.value }
    case 'CLEAR_SUBJECT':
      return { subject: subjectField(entry) }
    case 'NOOP':
      return { highestId: entry.value }
  }
}

function versionFields(value: Version): Fields {
  const { subject, version, id, guid, deleted } = value
  const md5 = guid === guidOf(value) ? undefined : Buffer.from(guid.replaceAll('-', ''), 'hex').toString('base64')
  return { subject, version, id, md5, ...contentFields(value), deleted }
}

export const versionEntry = (value: Version): Entry => ({
  type: 'SCHEMA',
  subject: value.subject,
  version: value.version,
  value
})

export interface ParsedRecord {
  /** Undefined for record types that only other registries use. */
  readonly entry: Entry | undefined
  /** The offset at which the writer expected the record to be stored. Only Redpanda adds this. */
  readonly sequence: number | undefined
}

/** Parses a record written by any supported registry. Throws if it is malformed. */
export function parseRecord(record: StoreRecord, timestamp: number): ParsedRecord {
  const key = parseFields(record.key)
  const value = record.value === null || record.value === '' ? undefined : parseFields(record.value)
  return { entry: readEntry(key, value, timestamp), sequence: integerIn(key, 'seq') }
}

function parseFields(text: string): Fields {
  const fields: unknown = JSON.parse(text)
  if (!isFields(fields)) throw new Error('It is not a JSON object.')
  return fields
}

function readEntry(key: Fields, value: Fields | undefined, timestamp: number): Entry | undefined {
  const type = required(textIn, key, 'keytype')
  const subject = qualified(textIn(key, 'subject') ?? globalScope)
  switch (type) {
    case 'SCHEMA': {
      const version = required(integerIn, key, 'version')
      return { type, subject, version, value: value && { ...readVersion(value), subject, version, timestamp } }
    }
    case 'CONFIG':
      return { type, subject, value: value && readConfig(value) }
    case 'MODE':
      return { type, subject, value: value && readMode(value) }
    case 'CONTEXT':
      return { type, context: required(textIn, key, 'context'), value: value && true }
    case 'DELETE_SUBJECT':
      return { type, subject, value: value && (integerIn(value, 'version') ?? Infinity) }
    case 'CLEAR_SUBJECT':
      return { type, subject, value: value && true }
    case 'NOOP':
      return value && { type, context: contextOf(subject), value: integerIn(value, 'highestId') }
    case 'ASSOC':
      return undefined
    default:
      throw new Error('Its keytype is unknown.')
  }
}

function readVersion(value: Fields): Omit<Version, 'subject' | 'version'> {
  const content = { ...readContent(value), schema: required(textIn, value, 'schema') }
  // Confluent's registry stores the GUID explicitly when the GUID cannot be computed from the rest of the record.
  const md5 = Buffer.from(textIn(value, 'md5') ?? '', 'base64')
  const guid = md5.length === 16 ? guidOfBytes(md5) : guidOf(content)
  return { ...content, id: required(integerIn, value, 'id'), guid, deleted: flagIn(value, 'deleted') ?? false }
}

/**
 * Extracts the id from an unreadable record (e.g. one with an unknown schema type), because stored data may refer to
 * that id.
 */
export function salvageId({ value }: StoreRecord): Entry | undefined {
  try {
    const fields = parseFields(value ?? '')
    return {
      type: 'NOOP',
      context: contextOf(textIn(fields, 'subject') ?? ''),
      value: required(integerIn, fields, 'id')
    }
  } catch {
    return undefined
  }
}
