import protobufjs, { type IEnum, type IField, type INamespace, type IType } from 'protobufjs'
import api from 'protobufjs/google/protobuf/api.json' with { type: 'json' }
import descriptor from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' }
import sourceContext from 'protobufjs/google/protobuf/source_context.json' with { type: 'json' }
import type from 'protobufjs/google/protobuf/type.json' with { type: 'json' }
import { builtInTexts } from './built-in-texts.ts'
import {
  emptyEnum,
  emptyFile,
  emptyMessage,
  type Enum,
  labels,
  type Message,
  type ProtoFile,
  type Scope
} from './model.ts'
import { parseProto } from './parse.ts'

export const DESCRIPTOR_PATH = 'google/protobuf/descriptor.proto'

/** Each of these files also contains the types that it imports. */
const bundled = new Map<string, unknown>([
  [DESCRIPTOR_PATH, descriptor],
  ['google/protobuf/api.proto', api],
  ['google/protobuf/source_context.proto', sourceContext],
  ['google/protobuf/type.proto', type]
])
const loaded = new Map<string, ProtoFile>()

/** Returns a built-in file, which a schema can import without declaring a reference. Callers must not modify it. */
export function builtInFile(path: string): ProtoFile | undefined {
  const file = loaded.get(path) ?? load(path)
  if (file !== undefined) loaded.set(path, file)
  return file
}

function load(path: string): ProtoFile | undefined {
  const directory = path.split('/').slice(0, -1).join('.')
  const text = builtInTexts.get(path)
  if (text !== undefined) return { ...parseProto(text), syntax: 'proto3', package: directory }
  if (directory !== 'google.protobuf') return undefined
  const root = (bundled.get(path) as INamespace | undefined) ?? protobufjs.common.get(path)
  if (root === null) return undefined
  const namespace = (root.nested!['google'] as INamespace).nested!['protobuf'] as INamespace
  return {
    ...emptyFile(),
    ...typesOf(namespace),
    syntax: path === DESCRIPTOR_PATH ? 'proto2' : 'proto3',
    package: directory
  }
}

function typesOf({ nested = {} }: INamespace): Pick<Scope, 'messages' | 'enums'> {
  const types = Object.entries(nested)
  return {
    messages: types.flatMap(([name, type]) => ('fields' in type ? messageOf(name, type) : [])),
    enums: types.flatMap(([name, type]) => ('values' in type ? enumOf(name, type) : []))
  }
}

function messageOf(name: string, type: IType): Message {
  const oneofs = Object.entries(type.oneofs ?? {})
  const fields = Object.entries<IField & { keyType?: string }>(type.fields).map(
    ([key, { id, rule, type, keyType }]) => ({
      name: key.replaceAll(/[A-Z]/g, '_$&').toLowerCase(),
      number: id,
      label: labels.find((label) => label === rule),
      type,
      ...(keyType && { keyType }),
      oneof: oneofs.find(([, { oneof }]) => oneof.includes(key))?.[0],
      options: []
    })
  )
  return { ...emptyMessage(name), ...typesOf(type), fields, oneofs: oneofs.map(([name]) => ({ name, options: [] })) }
}

const enumOf = (name: string, { values }: IEnum): Enum => ({
  ...emptyEnum(name),
  values: Object.entries(values).map(([name, number]) => ({ name, number, options: [] }))
})
