import { isUtf8 } from 'node:buffer'
import { isJsonArray, isJsonObject, type Json, JsonNumber, parseJson } from '@gregor/data'
import { DEPTH_MAX } from '../columns.ts'
import { hasNanos, isTimestamp } from '../decode/times.ts'
import type { Count, Profile } from './inference.ts'
import { mergedNumbers, nonFiniteNames, numberProfileOf } from './numbers.ts'

/** A nested object that has more than this many distinct keys is treated as a map. */
const MEMBERS_MAX = 200
/** Limits the memory for records whose field names are data. It is far more than a table has columns. */
const TOP_FIELDS_MAX = 10_000

export const emptyProfile = (): Profile => ({ counts: {} })

export const fieldsOf = ({ fields = {} }: Profile): [string, Profile][] =>
  Object.entries(fields).map(([key, field]) => [key.slice(1), field])

export const fieldOf = (profile: Profile | undefined, name: string): Profile | undefined =>
  profile?.fields?.[`.${name}`]

export const partsOf = ({ items, values, fields = {} }: Profile): Profile[] =>
  [items, values, ...Object.values(fields)].filter((part) => part !== undefined)

export function jsonIn(bytes: Buffer): Json | undefined {
  const json = isUtf8(bytes) ? parseJson(bytes.toString()) : undefined
  return json?.ok ? json.value : undefined
}

function count({ counts }: Profile, name: Count, weight: number): void {
  counts[name] = (counts[name] ?? 0) + weight
}

/** Adds the value of a record, which stands for `weight` records. `json` is undefined if the value is not JSON. */
export function addRecord(profile: Profile, json: Json | undefined, weight = 1): void {
  count(profile, 'record', weight)
  if (json === undefined) count(profile, 'invalid', weight)
  else add(profile, json, weight, 0)
}

function add(profile: Profile, json: Json, weight: number, depth: number): void {
  if (json === null) return
  if (json instanceof JsonNumber) count(profile, addNumber(profile, json.text, weight) ? 'number' : 'huge', weight)
  else if (typeof json === 'string') addString(profile, json, weight)
  else if (depth >= DEPTH_MAX && typeof json === 'object') profile.kind = 'mixed'
  else if (isJsonArray(json)) {
    count(profile, 'array', weight)
    const items = (profile.items ??= emptyProfile())
    for (const item of json) add(items, item, weight, depth + 1)
  } else if (isJsonObject(json)) {
    count(profile, 'object', weight)
    for (const [name, value] of json) add(memberOf(profile, `.${name}`, depth), value, weight, depth + 1)
  } else count(profile, 'boolean', weight)
}

function addNumber(profile: Profile, text: string, weight: number): boolean {
  const own = numberProfileOf(text, weight)
  if (own !== undefined) profile.numbers = profile.numbers ? mergedNumbers(profile.numbers, own) : own
  return own !== undefined
}

function addString(profile: Profile, text: string, weight: number): void {
  count(profile, 'string', weight)
  if (nonFiniteNames.includes(text) && addNumber(profile, text, weight)) count(profile, 'nonFinite', weight)
  if (text[4] !== '-' || !isTimestamp(text)) return
  count(profile, 'time', weight)
  if (text < '1678' || text >= '2262') count(profile, 'distant', weight)
  else if (hasNanos(Buffer.from(text), 0, text.length)) count(profile, 'nanos', weight)
}

function memberOf(profile: Profile, key: string, depth: number): Profile {
  if (profile.values !== undefined) return profile.values
  const fields = (profile.fields ??= {})
  if (fields[key] !== undefined) return fields[key]
  const size = (sizes.get(fields) ?? Object.keys(fields).length) + 1
  if (size <= (depth === 0 ? TOP_FIELDS_MAX : MEMBERS_MAX)) {
    sizes.set(fields, size)
    return (fields[key] = emptyProfile())
  }
  return depth === 0 ? emptyProfile() : asMap(profile, depth)
}

/** Counting the keys for each new one would take quadratic time. */
const sizes = new WeakMap<object, number>()

function asMap(profile: Profile, depth: number): Profile {
  const values = (profile.values ??= emptyProfile())
  for (const field of Object.values(profile.fields ?? {})) mergeInto(values, field, depth + 1)
  delete profile.fields
  return values
}

/** Adds the values of `other`, but not the kinds that it has settled. */
export function mergeInto(profile: Profile, other: Profile, depth = 0): Profile {
  for (const [name, weight] of Object.entries(other.counts)) count(profile, name as Count, weight)
  if (depth >= DEPTH_MAX && other.kind === 'mixed') profile.kind = 'mixed'
  if (other.numbers) profile.numbers = profile.numbers ? mergedNumbers(profile.numbers, other.numbers) : other.numbers
  if (other.items) mergeInto((profile.items ??= emptyProfile()), other.items, depth + 1)
  if (other.values) mergeInto(asMap(profile, depth), other.values, depth + 1)
  for (const [key, field] of Object.entries(other.fields ?? {}))
    mergeInto(memberOf(profile, key, depth), field, depth + 1)
  return profile
}

export const merged = (profile: Profile, other: Profile): Profile => mergeInto(structuredClone(profile), other)
