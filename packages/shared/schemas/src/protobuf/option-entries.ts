import { groupBy } from '@gregor/base'
import protobufjs, { type Writer } from 'protobufjs'
import { sortedBy } from '../lists.ts'
import { featureOf, isDelimited } from './features.ts'
import { type Field, isMapEntry, type OptionValue, type ProtoFile } from './model.ts'
import { isZero, writeScalar } from './option-scalars.ts'
import type { Type } from './symbols.ts'

export const LENGTH_DELIMITED = 2
export const START_GROUP = 3
export const END_GROUP = 4

/** A regular field or an extension field of a message. */
export interface Member {
  readonly field: Field
  readonly type: Type
  /** The file that declares the field. */
  readonly file: ProtoFile
  readonly extensionName?: string
}

/** The value of a field. A message is represented by its own entries. */
export type Entry = Member & { readonly value: OptionValue | Entry[] }

const isRepeated = ({ label, keyType }: Field): boolean => label === 'repeated' || keyType !== undefined
const byField = (entries: readonly Entry[]): Entry[][] => [...groupBy(entries, ({ field }) => field.number).values()]
const byNumber = (entries: readonly Entry[]): Entry[] => sortedBy(entries, ({ field }) => field.number)
const entriesIn = ({ value }: Entry): Entry[] => (Array.isArray(value) ? value : [])

export const isEmpty = (value: Entry['value']): boolean => Array.isArray(value) && value.length === 0
export const holdsMap = ({ type }: Member): boolean => type.kind === 'message' && isMapEntry(type.message)

/** Combines the parts of each singular message, such as `(a).b = 1` and `(a).c = 2`. */
export function merged(entries: readonly Entry[]): Entry[] {
  return byField(entries).flatMap((parts) => {
    const first = parts[0]!
    if (first.type.kind !== 'message') return isRepeated(first.field) ? parts : parts.at(-1)!
    if (isRepeated(first.field)) return parts.map((part) => ({ ...part, value: merged(entriesIn(part)) }))
    return { ...first, value: merged(parts.flatMap(entriesIn)) }
  })
}

/** Sorts fields by number, and sorts map entries by key. If a map has a duplicate key, the last value wins. */
export function inOrder(entries: readonly Entry[]): Entry[] {
  const keyOf = (entry: Entry) => JSON.stringify(entriesIn(entry).find(({ field }) => field.number === 1)?.value ?? '')
  return byField(byNumber(entries)).flatMap((parts) =>
    holdsMap(parts[0]!) ? sortedBy([...new Map(parts.map((part) => [keyOf(part), part])).values()], keyOf) : parts
  )
}

/** Whether a value cannot be distinguished from an absent value, so that encoders are free to omit it. */
export function isUnset({ field, file, type, value, extensionName }: Entry, isInMapEntry: boolean): boolean {
  if (Array.isArray(value) || type.kind === 'message') return isInMapEntry && isEmpty(value)
  const isImplicit = file.syntax === 'proto3' || featureOf('field_presence', field, file) === 'IMPLICIT'
  const hasPresence = !isImplicit || (field.label ?? field.oneof ?? extensionName) !== undefined
  return (isInMapEntry || !hasPresence) && isZero(type, value)
}

export function write(entries: readonly Entry[]): Uint8Array {
  const writeTo = (writer: Writer, entries: readonly Entry[]): Writer => {
    for (const { field, file, type, value } of byNumber(entries)) {
      const tag = (wireType: number) => writer.uint32(field.number * 8 + wireType)
      if (!Array.isArray(value)) {
        if (type.kind !== 'message') writeScalar(writer, field.number, type, value)
      } else if (isDelimited(field, file)) {
        writeTo(tag(START_GROUP), value)
        tag(END_GROUP)
      } else writeTo(tag(LENGTH_DELIMITED).fork(), value).ldelim()
    }
    return writer
  }
  return writeTo(protobufjs.Writer.create(), entries).finish()
}

export function valueOf(value: Entry['value']): OptionValue {
  if (!Array.isArray(value)) return value
  const members = byField(value).map((parts) => {
    const { field, extensionName } = parts[0]!
    const items = parts.map((part) => valueOf(part.value))
    return {
      name: extensionName ? `[${extensionName}]` : (field.group?.name ?? field.name),
      value: isRepeated(field) ? { items } : items[0]!
    }
  })
  return { members }
}
