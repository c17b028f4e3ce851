// These functions compile client-supplied schemas and run the regular expressions in them. A broker must call these
// functions only in a child process.
export { ByteReader as AvroReader } from './avro/binary.ts'
export { avroReader } from './avro/read.ts'
export { parseAvro } from './avro/parse.ts'
export { checkCompatibility } from './compatibility.ts'
export { inlineSchemaService } from './inline-service.ts'
export { formatSchema, inspectSchema } from './inspect.ts'
export { cachedCodec, compileCodec, type PayloadCodec } from './payload-codec.ts'
export { protoWriter, type ProtoWriter } from './protobuf/codec.ts'
export { type FieldNumbers, stableNumbers } from './protobuf/stable-numbers.ts'
export { attempt } from './refusal.ts'
