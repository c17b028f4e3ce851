import { isUtf8 } from 'node:buffer'
import { bufferOf, isJsonObject, type Json, type Payload, printJson, type Schema, sortKeys } from '@gregor/data'
import type { Language } from '../language.ts'
import { payloadMismatch, payloadJson } from '../refusal.ts'
import { canReadJson } from './can-read.ts'
import { describeShape } from './describe.ts'
import type { JsonSchema } from './model.ts'
import { parseJsonSchema } from './parse.ts'
import { Validator } from './validation/validator.ts'

export const jsonSchema: Language<JsonSchema> = {
  parse: parseJsonSchema,
  describe({ json }, { normalize = false }) {
    const content = printJson(sortKeys(json))
    const title = isJsonObject(json) ? json.get('title') : undefined
    return {
      text: normalize ? content : printJson(json),
      content,
      recordName: typeof title === 'string' ? title : undefined
    }
  },
  canRead: canReadJson,
  codec({ root }) {
    let validator: Validator | undefined
    return {
      reader() {
        let schema: Schema | undefined
        return {
          schemaOf: () => (schema ??= describeShape(root)),
          read: (payload) => ({ schema: null, value: jsonIn(payload) })
        }
      },
      standardJson: (payload) => printJson(jsonIn(payload)),
      reencode: (text) => ({ bytes: Buffer.from(text) }),
      encode(text) {
        const json = payloadJson(text)
        validator ??= new Validator(root)
        validator.validate(json)
        return { bytes: new TextEncoder().encode(printJson(json)) }
      }
    }
  }
}

/** Stored data is returned without validation. Deserializers do the same by default. */
const jsonIn = ({ bytes }: Payload): Json =>
  isUtf8(bytes) ? payloadJson(bufferOf(bytes).toString()) : payloadMismatch('The data is not UTF-8.')
