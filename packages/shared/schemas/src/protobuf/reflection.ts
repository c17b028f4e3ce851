import protobufjs, { type Field, type Type, type Writer } from 'protobufjs'
import { payloadMismatch, refusing } from '../refusal.ts'
import type { SchemaSource } from '../types.ts'
import { compile } from './codec.ts'
import { linkProto } from './link.ts'
import { messageNamesOf } from './maps.ts'
import { type OptionValue, optionText } from './model.ts'

export { protoKeyText } from './to-json.ts'
export type { Field as ProtoMessageField, Type as ProtoMessageType, Writer as ProtoWriter }

export const protoWriter = (): Writer => protobufjs.Writer.create()

export interface ProtoTypes {
  typeAt(indexes: readonly number[]): Type
  /** Returns the `params` of the field's `confluent.field_meta` option, such as the scale of a decimal. */
  readonly paramsOf: (field: Field) => ReadonlyMap<string, string>
}

/** Compiles a schema for callers that convert messages to their own values instead of JSON. */
export function protoTypesOf(source: SchemaSource): ProtoTypes {
  const schema = linkProto(source, false)
  const root = refusing('schema', 'The schema cannot be compiled', () => compile(schema))
  const names = messageNamesOf(schema.file)
  return {
    typeAt(indexes) {
      const path = indexes.join('.')
      return root.lookupType(
        `.${names.get(path) ?? payloadMismatch(`The schema has no message with the index ${path}.`)}`
      )
    },
    paramsOf({ parent, id }) {
      const type = schema.symbols.find(parent!.fullName)
      const field = type?.kind === 'message' ? type.message.fields.find(({ number }) => number === id) : undefined
      const options = field?.options.filter(({ name }) => name.includes('field_meta')) ?? []
      return new Map(options.flatMap(({ value }) => pairsIn(value)))
    }
  }
}

function pairsIn(option: OptionValue): [string, string][] {
  if ('items' in option) return option.items.flatMap(pairsIn)
  if (!('members' in option)) return []
  const [key, value] = ['key', 'value'].map((name) => optionText({ options: option.members }, name))
  return key === undefined ? option.members.flatMap((member) => pairsIn(member.value)) : [[key, value ?? '']]
}
