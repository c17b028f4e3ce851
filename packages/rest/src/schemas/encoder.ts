import { HttpError, type HttpNode, type HttpRequest } from '@gregor/http'
import { registryOf, type ResolvedSchema } from '@gregor/registry'
import { framePayload } from '@gregor/schemas'
import { faultCodes, refusal, RestCode } from '../errors.ts'
import { findSchema, type SchemaChoice } from './find-schema.ts'

/** Says where in the request a text stands. */
type NameOf = (index: number) => string

/** Turns JSON into keys or values as the serializers of Kafka clients write them. Null stays null. */
export class Encoder {
  readonly schema: ResolvedSchema
  readonly #node: HttpNode
  readonly #ruleProblem: string | undefined

  static async find(request: HttpRequest, choice: SchemaChoice): Promise<Encoder> {
    const subjects = [`${request.param('topic')}-${choice.field}`, ...(choice.subject ? [choice.subject] : [])]
    return new Encoder(request.node, await findSchema(request, choice), subjects)
  }

  private constructor(node: HttpNode, schema: ResolvedSchema, subjects: readonly string[]) {
    this.#node = node
    this.schema = schema
    this.#ruleProblem = registryOf(node).whyNotWritable(schema, subjects)
  }

  async encode(texts: readonly (string | null)[], nameOf: NameOf): Promise<(Buffer | null | HttpError)[]> {
    const { id, source } = this.schema
    const refused = (code: RestCode, index: number, reason: string) =>
      refusal(code, `${nameOf(index)} cannot be written with schema ${id}: ${reason}`)
    const ruleProblem = this.#ruleProblem
    if (ruleProblem !== undefined)
      return texts.map((text, index) => (text === null ? null : refused(RestCode.invalidSchema, index, ruleProblem)))
    const outcomes = await registryOf(this.#node).formats.encode(
      source,
      texts.filter((text) => text !== null)
    )
    let next = 0
    return texts.map((text, index) => {
      if (text === null) return null
      const outcome = outcomes[next++]!
      if (outcome.ok) return framePayload(id, outcome.value)
      return refused(faultCodes[outcome.error.kind], index, outcome.error.message)
    })
  }

  async encodeOrFail(texts: readonly (string | null)[], nameOf: NameOf): Promise<(Buffer | null)[]> {
    return (await this.encode(texts, nameOf)).map((result) => {
      if (result instanceof HttpError) throw result
      return result
    })
  }
}
