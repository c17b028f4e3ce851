import { err, groupBy, LruMap, ok, type Result } from '@gregor/base'
import {
  framePayload,
  isSameJson,
  type Json,
  parseJson,
  type Payload,
  readPayload,
  readSchemaTag,
  type SchemaTag
} from '@gregor/data'
import { HttpError, type HttpRequest } from '@gregor/http'
import { type ReadRules, readRulesOf, registryOf, type ResolvedSchema } from '@gregor/registry'
import type { DecodedPayload, Outcome, SchemaService, SchemaSource } from '@gregor/schemas'
import { errors } from '../errors.ts'
import { oneLine } from '../reading/json-text.ts'
import type { OutgoingRecord } from '../writing/topic-writer.ts'
import { type Field, schemaHeaderOf } from './schema-header.ts'

const SCHEMAS_MAX = 100

/** One line of JSON, or the reason why decoding failed. */
export type Decoded = Result<string, string>

/** Schema details that accompany the JSON. A producer needs them to reproduce the original bytes from the JSON. */
interface SchemaNote {
  readonly id: number
  /** The Protobuf message type. Undefined if it is the first type in the schema. */
  readonly message: string | undefined
  /** The stored bytes. Set only if the JSON would encode to different bytes. */
  readonly base64: string | undefined
  /** The deserializer rules that were skipped. If there are any, the JSON may contain ciphertext. */
  readonly skippedRules: readonly string[] | undefined
}

export interface NotedJson {
  readonly text: string
  readonly schema: SchemaNote
}

type Encoded = Pick<OutgoingRecord, Field | 'headers'> & { readonly topic: string }

interface KnownSchema {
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
  readonly #schemas = new LruMap<Result<KnownSchema, string>>(SCHEMAS_MAX)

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
      if (result.ok) return ok(oneLine(result.value.decoded))
      return records[index]![field] === null ? ok('null') : result
    })
  }

  /** Decodes to JSON that can be encoded back into the same bytes. An entry is undefined if no schema fits the data. */
  async decodeExactly(records: readonly Encoded[], field: Field): Promise<(NotedJson | undefined)[]> {
    return (await this.decodeOrExplain(records, field)).map((result) => (result.ok ? result.value : undefined))
  }

  /** Returns, for each input line, whether its stored bytes decode to the JSON in that line. */
  async areUnedited(
    lines: readonly { readonly stored: Encoded; readonly json: Json | undefined }[],
    field: Field,
    { id, message }: Pick<SchemaNote, 'id' | 'message'>
  ): Promise<boolean[]> {
    const decoded = await this.decodeExactly(
      lines.map(({ stored }) => stored),
      field
    )
    return decoded.map((read, index) => {
      if (read?.schema.id !== id || read.schema.message !== message) return false
      const parsed = parseJson(read.text)
      return parsed.ok && isSameJson(parsed.value, lines[index]!.json)
    })
  }

  /** Like `decodeExactly`, but gives the reason for each failure. */
  async decodeOrExplain(records: readonly Encoded[], field: Field): Promise<Result<NotedJson, string>[]> {
    const results = await this.#each(records, field, (source, payloads) =>
      this.#registry().formats.decodeAndCheck(source, payloads)
    )
    return results.map((result, index) => (result.ok ? ok(noted(records[index]!, field, result.value)) : result))
  }

  async #each<Value>(
    records: readonly Encoded[],
    field: Field,
    decode: (source: SchemaSource, payloads: readonly Payload[]) => Promise<Outcome<Value>[]>
  ): Promise<Result<Framed & { readonly decoded: Value }, string>[]> {
    const results = records.map((): Result<Framed & { decoded: Value }, string> => err(NO_SCHEMA_ID))
    const framed: Framed[] = []
    for (const [index, record] of records.entries()) {
      const [data, header] = [record[field], schemaHeaderOf(record, field)]
      const tag = data === null ? undefined : readSchemaTag(data, header)
      // An eight-byte number often looks like schema id 0, which is never valid.
      if (tag === undefined || ('id' in tag && tag.id <= 0)) continue
      const schema = await this.#schemaOf(tag, `${record.topic}-${field}`)
      const payload = schema.ok ? readPayload(schema.value.source.type, data!, header) : undefined
      if (!schema.ok) results[index] = schema
      else if (payload === undefined) results[index] = err('it does not identify a message type of its schema')
      else framed.push({ index, schema: schema.value, payload })
    }
    for (const [{ source }, own] of groupBy(framed, ({ schema }) => schema)) {
      const payloads = own.map(({ payload }) => payload)
      const outcomes = await decode(source, payloads)
      for (const [at, one] of own.entries()) {
        const outcome = outcomes[at]!
        if (!outcome.ok && outcome.error.kind === 'busy') throw errors.unavailable(outcome.error.message)
        results[one.index] = outcome.ok ? ok({ ...one, decoded: outcome.value }) : err(outcome.error.message)
      }
    }
    return results
  }

  async #schemaOf(tag: SchemaTag, subject: string): Promise<Result<KnownSchema, string>> {
    const key = `${subject} ${nameOf(tag)}`
    const schema = this.#schemas.get(key) ?? (await this.#lookUp(tag, subject))
    this.#schemas.set(key, schema)
    return schema
  }

  async #lookUp(tag: SchemaTag, subject: string): Promise<Result<KnownSchema, string>> {
    try {
      const schema = await this.#registry().schemaOf(tag, subject)
      if (schema === undefined) return err(`schema ${nameOf(tag)} is not in the registry`)
      const rules = readRulesOf(schema)
      if (rules.transformPayload) return err(`it was encrypted or transformed by a rule of schema ${schema.id}`)
      return ok({ id: schema.id, source: schema.source, rules })
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      if (error.status >= 500) throw errors.unavailable(error.message)
      return err(error.message)
    }
  }
}

function noted(record: Encoded, field: Field, framed: Framed & { readonly decoded: DecodedPayload }): NotedJson {
  const { schema, payload, decoded } = framed
  const data = record[field]!
  const hasUsualPrefix = schemaHeaderOf(record, field) !== undefined || framePayload(schema.id, payload).equals(data)
  return {
    text: oneLine(decoded.text),
    schema: {
      id: schema.id,
      message: decoded.message,
      base64: decoded.isReversible && hasUsualPrefix ? undefined : Buffer.from(data).toString('base64'),
      skippedRules: schema.rules.names.length > 0 ? schema.rules.names : undefined
    }
  }
}

const nameOf = (tag: SchemaTag): string => ('id' in tag ? String(tag.id) : tag.guid)
