import { framePayload, type Payload, readPayload, readSchemaTag } from '@gregor/data'
import { HttpError, type HttpRequest } from '@gregor/http'
import { registryOf, type ResolvedSchema } from '@gregor/registry'
import type { EncodeOptions, SchemaService } from '@gregor/schemas'
import { faultCodes, restError, RestCode } from '../errors.ts'
import { findSchema, type SchemaChoice } from './find-schema.ts'

type NameOf = (index: number) => string

interface Unencoded {
  readonly text: string | null
  /** The record header that identifies the schema, if the record uses a header instead of a prefix. */
  readonly header?: Uint8Array | undefined
}

/** Encodes JSON as keys or values, in the wire format that Kafka serializers use. Null stays null. */
export class Encoder<Schema extends Pick<ResolvedSchema, 'id' | 'guid' | 'source'> = ResolvedSchema> {
  readonly schema: Schema
  /** Set if the schema cannot be used for encoding because it has write rules. */
  readonly ruleProblem: string | undefined
  readonly #formats: SchemaService

  static async find(request: HttpRequest, choice: SchemaChoice): Promise<Encoder> {
    const subjects = [`${request.param('topic')}-${choice.field}`, ...(choice.subject ? [choice.subject] : [])]
    const schema = await findSchema(request, choice)
    // Schema text does not include rules, so the text may match a version that was registered before the rules were
    // added. Check the latest version too.
    const withLatest = choice.id === undefined && choice.text !== undefined
    const registry = registryOf(request.node)
    return new Encoder(registry.formats, schema, registry.whyNotWritable(schema, subjects, { withLatest }))
  }

  constructor(formats: SchemaService, schema: Schema, ruleProblem: string | undefined) {
    this.#formats = formats
    this.schema = schema
    this.ruleProblem = ruleProblem
  }

  async encode(
    items: readonly Unencoded[],
    nameOf: NameOf,
    options: EncodeOptions = {}
  ): Promise<(Buffer | null | HttpError)[]> {
    const { ruleProblem, schema } = this
    const rejected = (code: RestCode, index: number, reason: string) =>
      restError(code, `${nameOf(index)} cannot be written with schema ${schema.id}: ${reason}`)
    if (ruleProblem !== undefined)
      return items.map(({ text }, index) =>
        text === null ? null : rejected(RestCode.invalidSchema, index, ruleProblem)
      )
    const texts = items.flatMap(({ text }) => text ?? [])
    const outcomes = await this.#formats.encode(schema.source, texts, options)
    let next = 0
    return items.map(({ text, header }, index) => {
      if (text === null) return null
      const outcome = outcomes[next++]!
      if (!outcome.ok) return rejected(faultCodes[outcome.error.kind], index, outcome.error.message)
      if (header === undefined) return framePayload(schema.id, outcome.value)
      // Omit the prefix, because consumers check the header first and would treat a prefix as data.
      if (this.#isNamedBy(header, outcome.value)) return Buffer.from(outcome.value.bytes)
      const reason = 'A record header refers to a different schema or message type. Remove that header.'
      return rejected(RestCode.misfit, index, reason)
    })
  }

  async encodeOrFail(items: readonly Unencoded[], nameOf: NameOf, options?: EncodeOptions): Promise<(Buffer | null)[]> {
    return (await this.encode(items, nameOf, options)).map((result) => {
      if (result instanceof HttpError) throw result
      return result
    })
  }

  #isNamedBy(header: Uint8Array, { bytes, indexes }: Payload): boolean {
    const { id, guid, source } = this.schema
    const tag = readSchemaTag(bytes, header)
    if (tag === undefined || ('id' in tag ? tag.id !== id : tag.guid !== guid)) return false
    return readPayload(source.type, bytes, header)?.indexes?.join() === indexes?.join()
  }
}
