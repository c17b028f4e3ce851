import { err, groupBy, ok, type Result } from '@gregor/base'
import {
  bufferOf,
  CodecCache,
  type Found,
  framePayload,
  isSameJson,
  type Json,
  mayBeEnvelope,
  parseJson,
  type Payload,
  printJson,
  schemaHeaderOf,
  type SchemaTag,
  type SchemaType
} from '@gregor/data'
import { HttpError, type HttpRequest } from '@gregor/http'
import { type ReadRules, readRulesOf, registryOf, type ResolvedSchema } from '@gregor/registry'
import type { DecodedPayload, Outcome, SchemaService, SchemaSource } from '@gregor/schemas'
import { errors } from '../errors.ts'
import type { OutgoingRecord } from '../writing/topic-writer.ts'

export type Field = 'key' | 'value'

/** One line of JSON, or the reason why decoding failed. */
export type Decoded = Result<string, string>

/** Schema details that accompany the JSON. A producer needs them to reproduce the original bytes from the JSON. */
interface SchemaNote {
  /** Undefined for JSON that carries its Kafka Connect schema. */
  readonly id?: number | undefined
  /** The Protobuf message type. Undefined if it is the first type in the schema. */
  readonly message?: string | undefined
  /** The stored bytes. Set only if the JSON would encode to different bytes. */
  readonly base64: string | undefined
  /** The deserializer rules that were skipped. If there are any, the JSON may contain ciphertext. */
  readonly skippedRules?: readonly string[] | undefined
}

export interface NotedJson {
  readonly text: string
  readonly schema: SchemaNote
}

type Encoded = Pick<OutgoingRecord, Field | 'headers'> & { readonly topic: string }

interface KnownSchema {
  readonly type: SchemaType
  readonly id: number
  readonly source: SchemaSource
  readonly rules: ReadRules
}

interface Framed {
  readonly index: number
  readonly schema: KnownSchema
  readonly payload: Payload
}

/** The reason that is reported for data that was not written with a schema. */
export const NO_SCHEMA_ID = 'it has no schema id'

/** Completes a sentence about a key or value that was read from Kafka Connect's JSON. */
export const EDITED_ENVELOPE =
  'differs from the "base64" of its schema, and has no schema "id" to encode it with. Remove the schema to write plain JSON'

/** A broker's own registry, or a registry that is reached over HTTP. Failures are reported as an HttpError. */
export interface SchemaLookup {
  readonly formats: SchemaService
  schemaOf(tag: SchemaTag, subject: string): Promise<Pick<ResolvedSchema, 'id' | 'source' | 'ruleSet'> | undefined>
}

export const decoderFor = ({ caller, node }: Pick<HttpRequest, 'caller' | 'node'>): Decoder =>
  new Decoder(() => {
    const registry = registryOf(node)
    return { formats: registry.formats, schemaOf: (tag, subject) => registry.schemaOf(caller, tag, subject) }
  })

/** Throws if the registry is unavailable, because falling back to raw data would change the output format. */
export class Decoder {
  readonly #registry: () => SchemaLookup
  readonly #schemas = new CodecCache((tag, subject) => this.#lookUp(tag, subject))

  /** `registry` is not called until a record refers to a schema. */
  constructor(registry: () => SchemaLookup) {
    this.#registry = registry
  }

  /** Decodes the records to JSON, using the standard JSON mapping of each schema type. */
  async decode(records: readonly Encoded[], field: Field): Promise<Decoded[]> {
    const results = await this.#each(records, field, (source, payloads) =>
      this.#registry().formats.decode(source, payloads, { isStandardJson: true })
    )
    return results.map((result, index) => {
      if (result.ok) return ok(result.value.decoded)
      return records[index]![field] === null ? ok('null') : result
    })
  }

  /** Decodes to JSON that can be encoded back into the same bytes. An entry is undefined if no schema fits the data. */
  async decodeExactly(records: readonly Encoded[], field: Field): Promise<(NotedJson | undefined)[]> {
    return (await this.decodeOrExplain(records, field)).map((result) => (result.ok ? result.value : undefined))
  }

  /**
   * Returns, for each input line, whether its JSON is the value of its stored bytes. The JSON may be in the standard form,
   * as in the lines that 0.3.0 saved.
   */
  async areUnedited(
    lines: readonly { readonly stored: Encoded; readonly json: Json }[],
    field: Field,
    {
      schema,
      message
    }: { readonly schema: Pick<KnownSchema, 'id' | 'source'> | undefined; readonly message: string | undefined }
  ): Promise<boolean[]> {
    const decoded = await this.decodeExactly(
      lines.map(({ stored }) => stored),
      field
    )
    const stored = decoded.map((read) =>
      read && read.schema.id === schema?.id && read.schema.message === message ? jsonIn(read.text) : undefined
    )
    const areSame = lines.map(({ json }, index) => isSameJson(json, stored[index]))
    const others = [...lines.keys()].filter((index) => !areSame[index] && stored[index] !== undefined)
    if (schema === undefined || others.length === 0) return areSame
    const { formats } = this.#registry()
    const texts = others.map((index) => printJson(lines[index]!.json))
    const encoded = unlessBusy(await formats.encode(schema.source, texts, { message, isStandardJson: true }))
    const valid = encoded.flatMap((payload, at) => (payload.ok ? { index: others[at]!, payload: payload.value } : []))
    const payloads = valid.map(({ payload }) => payload)
    for (const [at, text] of unlessBusy(await formats.decode(schema.source, payloads)).entries()) {
      const { index } = valid[at]!
      areSame[index] = text.ok && isSameJson(stored[index]!, jsonIn(text.value))
    }
    return areSame
  }

  /** Like `decodeExactly`, but gives the reason for each failure. */
  async decodeOrExplain(records: readonly Encoded[], field: Field): Promise<Result<NotedJson, string>[]> {
    const results = await this.#each(records, field, (source, payloads) =>
      this.#registry().formats.decodeAndCheck(source, payloads)
    )
    const notes = results.map((result, index) => (result.ok ? ok(noted(records[index]!, field, result.value)) : result))
    const envelopes = records.flatMap(({ [field]: data }, index) =>
      data !== null && mayBeEnvelope(data) && !notes[index]!.ok ? { index, data: bufferOf(data) } : []
    )
    if (envelopes.length === 0) return notes
    const texts = unlessBusy(await this.#registry().formats.decodeEnvelopes(envelopes.map(({ data }) => data)))
    for (const [at, { index, data }] of envelopes.entries()) {
      const text = texts[at]!
      if (text.ok) notes[index] = ok({ text: text.value, schema: { base64: data.toString('base64') } })
    }
    return notes
  }

  async #each<Value>(
    records: readonly Encoded[],
    field: Field,
    decode: (source: SchemaSource, payloads: readonly Payload[]) => Promise<Outcome<Value>[]>
  ): Promise<Result<Framed & { readonly decoded: Value }, string>[]> {
    const results = records.map((): Result<Framed & { decoded: Value }, string> => err(NO_SCHEMA_ID))
    const framed: Framed[] = []
    for (const [index, record] of records.entries()) {
      const data = record[field]
      const opened =
        data && (await this.#schemas.loadAndOpen(data, schemaHeaderOf(record, field), `${record.topic}-${field}`))
      if (opened?.kind === 'framed') framed.push({ index, schema: opened.codec, payload: opened.payload })
      else if (opened) results[index] = err(opened.message)
    }
    for (const [{ source }, own] of groupBy(framed, ({ schema }) => schema)) {
      const payloads = own.map(({ payload }) => payload)
      const outcomes = unlessBusy(await decode(source, payloads))
      for (const [at, one] of own.entries()) {
        const outcome = outcomes[at]!
        results[one.index] = outcome.ok ? ok({ ...one, decoded: outcome.value }) : err(outcome.error.message)
      }
    }
    return results
  }

  async #lookUp(tag: SchemaTag, subject: string): Promise<Found<KnownSchema>> {
    try {
      const schema = await this.#registry().schemaOf(tag, subject)
      if (schema === undefined) return undefined
      const rules = readRulesOf(schema)
      if (rules.transformPayload) return err(`it was encrypted or transformed by a rule of schema ${schema.id}`)
      return ok({ type: schema.source.type, id: schema.id, source: schema.source, rules })
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      if (error.status >= 500) throw errors.unavailable(error.message)
      return err(error.message)
    }
  }
}

function jsonIn(text: string): Json | undefined {
  const parsed = parseJson(text)
  return parsed.ok ? parsed.value : undefined
}

function unlessBusy<Value>(outcomes: Outcome<Value>[]): Outcome<Value>[] {
  for (const outcome of outcomes)
    if (!outcome.ok && outcome.error.kind === 'busy') throw errors.unavailable(outcome.error.message)
  return outcomes
}

function noted(record: Encoded, field: Field, framed: Framed & { readonly decoded: DecodedPayload }): NotedJson {
  const { schema, payload, decoded } = framed
  const data = record[field]!
  const hasUsualPrefix = schemaHeaderOf(record, field) !== undefined || framePayload(schema.id, payload).equals(data)
  return {
    text: decoded.text,
    schema: {
      id: schema.id,
      message: decoded.message,
      base64: decoded.isReversible && hasUsualPrefix ? undefined : Buffer.from(data).toString('base64'),
      skippedRules: schema.rules.names.length > 0 ? schema.rules.names : undefined
    }
  }
}
