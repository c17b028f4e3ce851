import * as wkt from '@bufbuild/protobuf/wkt'
import { builtInTexts } from './built-in-texts.ts'
import { fromDescriptor, type OptionReader } from './from-descriptor.ts'
import type { ProtoFile } from './model.ts'
import { parseProto } from './parse.ts'

export const DESCRIPTOR_PATH = 'google/protobuf/descriptor.proto'

/** The files that are installed with protoc. */
const descriptors = new Map(
  [
    wkt.file_google_protobuf_any,
    wkt.file_google_protobuf_api,
    wkt.file_google_protobuf_compiler_plugin,
    wkt.file_google_protobuf_cpp_features,
    wkt.file_google_protobuf_descriptor,
    wkt.file_google_protobuf_duration,
    wkt.file_google_protobuf_empty,
    wkt.file_google_protobuf_field_mask,
    wkt.file_google_protobuf_go_features,
    wkt.file_google_protobuf_java_features,
    wkt.file_google_protobuf_source_context,
    wkt.file_google_protobuf_struct,
    wkt.file_google_protobuf_timestamp,
    wkt.file_google_protobuf_type,
    wkt.file_google_protobuf_wrappers
  ].map(({ proto }) => [proto.name, proto])
)
const loaded = new Map<string, ProtoFile>()

/** Returns a built-in file, which a schema can import without declaring a reference. Callers must not modify it. */
export function builtInFile(path: string): ProtoFile | undefined {
  const file = loaded.get(path) ?? load(path)
  if (file !== undefined) loaded.set(path, file)
  return file
}

function load(path: string): ProtoFile | undefined {
  const descriptor = descriptors.get(path)
  if (descriptor !== undefined) return fromDescriptor(descriptor, essentialOptions)
  const text = builtInTexts.get(path)
  if (text === undefined) return undefined
  return { ...parseProto(text), syntax: 'proto3', package: path.split('/').slice(0, -1).join('.') }
}

/** Reads only the options that affect other files. The `OptionCodec` cannot be used, because it needs these files. */
const essentialOptions: OptionReader = (options) => {
  const option = (name: string, word: string) => [{ name, value: { word } }]
  if ('mapEntry' in options && options.mapEntry) return option('map_entry', 'true')
  if ('packed' in options && options.packed) return option('packed', 'true')
  const isSourceOnly = 'retention' in options && options.retention === wkt.FieldOptions_OptionRetention.RETENTION_SOURCE
  return isSourceOnly ? option('retention', 'RETENTION_SOURCE') : []
}
