import { entryOf } from '@gregor/base'
import { fieldOf, isList, isMap, RecordError, type TypedValue } from '@gregor/data'
import { columnOf, isChangeEvent, isColumn } from './change-events.ts'
import { similarFieldsKey } from './definition.ts'
import { changeField, childSchemaOf } from './nested-fields.ts'

/** The keys of a JSON object can be data, so there is no limit to how many there are. */
const CACHED_FIELDS_MAX = 10_000

/** A name is either one field's, or a path. */
export const partsOf = (name: string): string[] => [...new Set([columnOf(name), ...columnOf(name).split('.')])]

/**
 * Compares the names in a transform's config with the records, where these are not known in advance. A record may lack
 * a field for good reasons, so it is refused only if it has another field that was probably meant.
 */
export class NamedFields {
  /** The names that no record has had. */
  readonly unmatched: Set<string>
  readonly #hidden: readonly string[]
  readonly #harmless: ReadonlySet<string>
  readonly #onMatch: () => void
  readonly #resembled = new Map<string, (readonly [name: string, part: string])[]>()

  /** `harmless` has the fields that another name covers, or that may pass. */
  constructor(all: readonly string[], hidden: readonly string[], harmless: ReadonlySet<string>, onMatch: () => void) {
    this.unmatched = new Set(all)
    this.#hidden = hidden
    this.#harmless = harmless
    this.#onMatch = onMatch
  }

  check(data: TypedValue): void {
    const rows = isChangeEvent(data)
      ? ['after', 'before'].flatMap((name) => fieldOf(data.schema, data.value, name) ?? [])
      : undefined
    const isPresent = (name: string): boolean =>
      rows && isColumn(name) ? rows.some((row) => has(row, columnOf(name))) : has(data, name)
    for (const name of this.unmatched) {
      if (!isPresent(name)) continue
      this.unmatched.delete(name)
      this.#resembled.clear()
      this.#onMatch()
    }
    const absent = this.#hidden.filter((name) => !isPresent(name))
    if (absent.length === 0) return
    const fields = new Set<string>()
    for (const part of rows ?? [data]) collectFields(part, fields)
    if (this.#resembled.size > CACHED_FIELDS_MAX) this.#resembled.clear()
    for (const field of fields) {
      for (const [name, part] of entryOf(this.#resembled, field, () => this.#namesLike(field))) {
        if (absent.includes(name) && !fields.has(part))
          throw new RecordError(
            `The record has no field ${name}, but it has ${field}, which would not be hidden. Correct the name. If that field may pass, list it in the transform's ${similarFieldsKey.name}.`
          )
      }
    }
  }

  /** A name that has matched is spelled correctly, but other records can still write it in another case. */
  #namesLike(field: string): (readonly [name: string, part: string])[] {
    if (this.#harmless.has(field)) return []
    return this.#hidden.flatMap((name) =>
      partsOf(name)
        .filter((part) => isAlike(wordOf(part), wordOf(field), this.unmatched.has(name)))
        .map((part) => [name, part] as const)
    )
  }
}

const has = (data: TypedValue, name: string): boolean =>
  fieldOf(data.schema, data.value, name) !== undefined || changeField(data, name, () => null) !== undefined

function collectFields({ schema, value }: TypedValue, fields: Set<string>): void {
  if (!isMap(value) && !isList(value)) return
  for (const [at, child] of value.entries()) {
    const name = schema?.type === 'struct' ? schema.fields[at as number]!.name : at
    if (typeof name === 'string') fields.add(name)
    if (typeof child === 'object') collectFields({ schema: childSchemaOf(schema, at), value: child }, fields)
  }
}

const wordOf = (name: string): string => name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '')

function isAlike(name: string, field: string, mayBeMistyped: boolean): boolean {
  // Numbered fields, such as address1 and address2, are meant to differ.
  if (!mayBeMistyped || name.replace(/\d+$/, '') === field.replace(/\d+$/, '')) return name === field
  return isWithin(name, field, Math.min(2, Math.floor(name.length / 3)))
}

/** An edit adds, removes or replaces a character, or swaps two neighbors. */
function isWithin(a: string, b: string, edits: number): boolean {
  if (a === b || edits === 0) return a === b
  let at = 0
  while (a[at] === b[at]) at++
  const skipping = (ofA: number, ofB: number): boolean => isWithin(a.slice(at + ofA), b.slice(at + ofB), edits - 1)
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at]
  return skipping(1, 0) || skipping(0, 1) || skipping(1, 1) || (isSwap && skipping(2, 2))
}
