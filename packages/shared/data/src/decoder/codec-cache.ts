import type { Result } from '@gregor/base'
import { type Payload, readPayload, readSchemaTag, type SchemaTag, type SchemaType, tagName } from './wire.ts'

/** The cache is cleared when it is full, because a schema is cheap to look up again. */
const ENTRIES_MAX = 2000
/** More failures than this suggest binary data rather than a missing schema, so they are not retried. */
const RETRIED_FAILURES_MAX = 10

/** The codec for a schema, the reason why its records cannot be decoded, or undefined if there is no such schema. */
export type Found<Codec> = Result<Codec, string> | undefined

/** Rejects if the registry is unavailable. `scope` is the subject or topic, on which contexts and permissions depend. */
export type LookUp<Codec> = (tag: SchemaTag, scope: string) => Promise<Found<Codec>>

interface Failure {
  readonly kind: 'failed'
  readonly reason: 'unknown' | 'unusable' | 'indexes'
  readonly message: string
}

export type Opened<Codec> = { readonly tag: SchemaTag } & (
  | { readonly kind: 'framed'; readonly codec: Codec; readonly payload: Payload }
  | Failure
)

type Header = Uint8Array | null | undefined

/** Finds the codec and the payload of a key or value. Each schema is looked up once. */
export class CodecCache<Codec extends { readonly type: SchemaType }> {
  readonly #lookUp: LookUp<Codec>
  readonly #failuresMax: number
  readonly #scopes = new Map<string, Map<number | string, Found<Codec>>>()
  #failures: { readonly scope: string; readonly name: number | string }[] = []
  #size = 0

  /** Binary data can appear to have another schema id in each record. `failuresMax` then ends the lookups. */
  constructor(lookUp: LookUp<Codec>, { failuresMax = Infinity } = {}) {
    this.#lookUp = lookUp
    this.#failuresMax = failuresMax
  }

  /** Returns undefined if the data does not refer to a schema. If the schema is `unloaded`, load it and try again. */
  open(data: Uint8Array, header: Header, scope = ''): Opened<Codec> | { kind: 'unloaded'; tag: SchemaTag } | undefined {
    const tag = readSchemaTag(data, header)
    // An eight-byte number often looks like schema id 0, which is never valid.
    if (tag === undefined || ('id' in tag && tag.id <= 0)) return undefined
    const name = tagName(tag)
    const known = this.#scopes.get(scope)
    const found = known?.get(name)
    if (found === undefined) {
      if (known?.has(name)) return failed(tag, 'unknown', `schema ${name} is not in the registry`)
      if (this.#failures.length < this.#failuresMax) return { kind: 'unloaded', tag }
      return failed(tag, 'unknown', 'too many records refer to unknown schemas')
    }
    if (!found.ok) return failed(tag, 'unusable', found.error)
    const payload = readPayload(found.value.type, data, header)
    if (payload === undefined) return failed(tag, 'indexes', `it does not identify a message type of schema ${name}`)
    return { kind: 'framed', tag, codec: found.value, payload }
  }

  async loadAndOpen(data: Uint8Array, header: Header, scope = ''): Promise<Opened<Codec> | undefined> {
    const opened = this.open(data, header, scope)
    if (opened?.kind !== 'unloaded') return opened
    await this.load(opened.tag, scope)
    return this.loadAndOpen(data, header, scope)
  }

  async load(tag: SchemaTag, scope = ''): Promise<void> {
    const found = await this.#lookUp(tag, scope)
    if (++this.#size > ENTRIES_MAX) {
      this.#scopes.clear()
      this.#failures = []
      this.#size = 1
    }
    const name = tagName(tag)
    this.#scopes.set(scope, (this.#scopes.get(scope) ?? new Map()).set(name, found))
    if (!found?.ok) this.#failures.push({ scope, name })
  }

  /** Forgets the failed lookups, because a schema may have been imported or made readable in the meantime. */
  retryLookups(): void {
    if (this.#failures.length > RETRIED_FAILURES_MAX) return
    for (const { scope, name } of this.#failures) this.#scopes.get(scope)?.delete(name)
    this.#size -= this.#failures.length
    this.#failures = []
  }
}

function failed(tag: SchemaTag, reason: Failure['reason'], message: string): Opened<never> {
  return { kind: 'failed', tag, reason, message }
}
