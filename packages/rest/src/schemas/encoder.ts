import { HttpError, type HttpNode, type HttpRequest } from '@gregor/http'
import { registryOf, type ResolvedSchema } from '@gregor/registry'
import { framePayload } from '@gregor/schemas'
import { faultCodes, refusal } from '../errors.ts'
import { findSchema, type SchemaChoice } from './find-schema.ts'

/** Says where in the request a text stands. */
type NameOf = (index: number) => string

/** Turns JSON into keys or values as the serializers of Kafka clients write them. Null stays null. */
export class Encoder {
  readonly schema: ResolvedSchema
  readonly #node: HttpNode

  static async find(request: HttpRequest, choice: SchemaChoice): Promise<Encoder> {
    return new Encoder(request.node, await findSchema(request, choice))
  }

  private constructor(node: HttpNode, schema: ResolvedSchema) {
    this.#node = node
    this.schema = schema
  }

  async encode(texts: readonly (string | null)[], nameOf: NameOf): Promise<(Buffer | null | HttpError)[]> {
    const { id, source } = this.schema
    const outcomes = await registryOf(this.#node).formats.encode(
      source,
      texts.filter((text) => text !== null)
    )
    let next = 0
    return texts.map((text, index) => {
      if (text === null) return null
      const outcome = outcomes[next++]!
      if (outcome.ok) return framePayload(id, outcome.value)
      return refusal(
        faultCodes[outcome.error.kind],
        `${nameOf(index)} cannot be written with schema ${id}: ${outcome.error.message}`
      )
    })
  }

  async encodeOrFail(texts: readonly (string | null)[], nameOf: NameOf): Promise<(Buffer | null)[]> {
    return (await this.encode(texts, nameOf)).map((result) => {
      if (result instanceof HttpError) throw result
      return result
    })
  }
}
