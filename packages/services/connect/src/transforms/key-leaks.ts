import { isList, isMap, JsonNumber, RecordError, type TypedValue, type Value } from '@gregor/data'
import { similarFieldsKey } from './definition.ts'
import { childSchemaOf } from './nested-fields.ts'

/** A shorter value, such as a small number, may equal the key by chance. */
const DISTINCTIVE_LENGTH = 8
/** The names in a JSON key can be data, so there is no limit to how many there are. */
const PAIRS_MAX = 100_000

interface Scalar {
  /** The name of its field, which is null for the data as a whole. */
  readonly name: Value
  readonly place: string
  readonly text: string
}

function scalarsOf({ schema, value }: TypedValue, name: Value = null, place = ''): Scalar[] {
  if (!isMap(value) && !isList(value)) {
    const text = textOf(value)
    return text === '' ? [] : [{ name, place, text }]
  }
  return [...value.entries()].flatMap(([at, child]) => {
    const own = schema?.type === 'struct' ? schema.fields[at as number]!.name : isMap(value) ? at : undefined
    return scalarsOf({ schema: childSchemaOf(schema, at), value: child }, own ?? name, `${place}.${textOf(own ?? at)}`)
  })
}

function textOf(value: Value): string {
  if (value instanceof JsonNumber) return value.text
  if (!(value instanceof Uint8Array)) return typeof value === 'object' ? '' : String(value)
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length)
  const text = bytes.toString()
  return text.includes('\ufffd') ? bytes.toString('hex') : text
}

const ALPHANUMERIC = /[\p{L}\p{N}]/u

/** A short text must be a whole word, as in `user:12`. */
function contains(whole: string, text: string): boolean {
  if (text.length >= DISTINCTIVE_LENGTH) return whole.includes(text)
  for (let at = whole.indexOf(text); at >= 0; at = whole.indexOf(text, at + 1))
    if (!ALPHANUMERIC.test(whole.charAt(at - 1) + whole.charAt(at + text.length))) return true
  return false
}

export const shownByKey = (name: string, advice = ''): RecordError =>
  new RecordError(
    `The field ${name} is part of the record's key, which would still show it. Choose another key, or mask the key first.${advice}`
  )

/** Refuses the records whose keys show a value that was masked. */
export class KeyLeaks {
  readonly #keyFields: readonly string[]
  readonly #harmless: readonly string[]
  /** What earlier records have shown about a masked field and a part of the key, in each topic. */
  readonly #pairs = new Map<string, 'differs' | 'refused'>()

  /** `keyFields` are known to become the whole key. The values of the `harmless` fields may equal it by chance. */
  constructor(keyFields: readonly string[], harmless: readonly string[]) {
    this.#keyFields = keyFields
    this.#harmless = harmless
  }

  /** `hidden` has the values that were masked under each name, and `rest` is what is left of the record's value. */
  check(topic: string, key: TypedValue, hidden: ReadonlyMap<string, readonly TypedValue[]>, rest: TypedValue): void {
    if (hidden.size === 0 || key.value === null) return
    const parts = scalarsOf(key)
    for (const [path, values] of hidden) {
      const texts = values.flatMap((value) => scalarsOf(value)).map(({ text }) => text)
      for (const part of texts.length > 0 ? parts : []) {
        if (texts.includes(part.text) && this.#isMadeFrom(part, path)) throw shownByKey(path)
        if (this.#harmless.includes(path) || !this.#shows(`${topic}\n${path}\n${part.place}`, part, texts, rest))
          continue
        throw shownByKey(
          path,
          ` If the key has its value only by chance, list ${path} in the transform's ${similarFieldsKey.name}.`
        )
      }
    }
  }

  #isMadeFrom({ name }: Scalar, path: string): boolean {
    return (name === null ? this.#keyFields : [name]).some((it) => `.${path}`.endsWith(`.${textOf(it)}`))
  }

  #shows(pair: string, part: Scalar, texts: readonly string[], rest: TypedValue): boolean {
    const earlier = this.#pairs.get(pair)
    const mayNote = earlier !== undefined || this.#pairs.size < PAIRS_MAX
    const found = texts.filter((text) => contains(part.text, text))
    if (found.length === 0 && mayNote) this.#pairs.set(pair, 'differs')
    const suspects = earlier === 'differs' ? found.filter(({ length }) => length >= DISTINCTIVE_LENGTH) : found
    if (suspects.length === 0) return false
    // After a refusal, it is the match with an unmasked field that is more likely to be chance.
    if (earlier === 'refused') return true
    const visible = new Set(scalarsOf(rest).map(({ text }) => text))
    if (visible.has(part.text) || suspects.every((text) => visible.has(text))) return false
    if (earlier === undefined && mayNote) this.#pairs.set(pair, 'refused')
    return true
  }
}
