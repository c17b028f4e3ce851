import { err, groupBy, ok, type Result } from '@gregor/base'
import { HttpError, type HttpRequest } from '@gregor/http'
import { registryOf } from '@gregor/registry'
import {
  type DecodeOptions,
  type Payload,
  readPayload,
  readSchemaTag,
  schemaHeaders,
  type SchemaSource,
  type SchemaTag
} from '@gregor/schemas'
import { refusal, RestCode } from '../errors.ts'
import { oneLine } from '../reading/json-text.ts'
import type { ReadRecord } from '../reading/record-reader.ts'
import { Recent } from '../recent.ts'

const schemasMax = 100

/** One line of JSON, or why there is none. */
export type Decoded = Result<string, string>

interface Framed {
  readonly source: SchemaSource
  readonly payload: Payload
}

/** Turns keys and values that name a schema into JSON. It throws while the registry is away: data must not change its form. */
export class Decoder {
  readonly #context: Pick<HttpRequest, 'caller' | 'node'>
  readonly #options: DecodeOptions
  readonly #schemas = new Recent<Result<SchemaSource, string>>(schemasMax)

  constructor(context: Pick<HttpRequest, 'caller' | 'node'>, options: DecodeOptions = {}) {
    this.#context = context
    this.#options = options
  }

  async decode(records: readonly ReadRecord[], field: 'key' | 'value'): Promise<Decoded[]> {
    const results = records.map(({ [field]: data }): Decoded =>
      data === null ? ok('null') : err('it names no schema')
    )
    const framed: (Framed & { readonly index: number })[] = []
    for (const [index, { topic, headers, [field]: data }] of records.entries()) {
      const header = headers.findLast(({ key }) => key === schemaHeaders[field])?.value
      const tag = data === null ? undefined : readSchemaTag(data, header)
      // A number of eight bytes often looks like the id 0, which no schema has.
      if (tag === undefined || ('id' in tag && tag.id <= 0)) continue
      const source = await this.#sourceOf(tag, `${topic}-${field}`)
      const payload = source.ok ? readPayload(source.value.type, data!, header) : undefined
      if (!source.ok) results[index] = source
      else if (payload === undefined) results[index] = err('it names no message of its schema')
      else framed.push({ index, source: source.value, payload })
    }
    for (const [source, own] of groupBy(framed, ({ source }) => source)) {
      const decoded = await this.#decodeWith(
        source,
        own.map(({ payload }) => payload)
      )
      for (const [at, { index }] of own.entries()) results[index] = decoded[at]!
    }
    return results
  }

  async #decodeWith(source: SchemaSource, payloads: readonly Payload[]): Promise<Decoded[]> {
    const outcomes = await registryOf(this.#context.node).formats.decode(source, payloads, this.#options)
    return outcomes.map((outcome) => {
      if (outcome.ok) return ok(oneLine(outcome.value))
      if (outcome.error.kind === 'busy') throw refusal(RestCode.unavailable, outcome.error.message)
      return err(outcome.error.message)
    })
  }

  async #sourceOf(tag: SchemaTag, subject: string): Promise<Result<SchemaSource, string>> {
    const key = `${subject} ${nameOf(tag)}`
    const source = this.#schemas.get(key) ?? (await this.#lookUp(tag, subject))
    this.#schemas.set(key, source)
    return source
  }

  async #lookUp(tag: SchemaTag, subject: string): Promise<Result<SchemaSource, string>> {
    const { caller, node } = this.#context
    try {
      const schema = await registryOf(node).schemaOf(caller, tag, subject)
      return schema === undefined ? err(`schema ${nameOf(tag)} is not in the registry`) : ok(schema.source)
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      if (error.status >= 500) throw refusal(RestCode.unavailable, error.message)
      return err(error.message)
    }
  }
}

const nameOf = (tag: SchemaTag): string => ('id' in tag ? String(tag.id) : tag.guid)
