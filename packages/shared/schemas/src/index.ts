export { ByteWriter as AvroWriter } from './avro/binary.ts'
export { schemaGuid } from './guid.ts'
export { AVRO_NAMESPACE, AVRO_PRECISION, PROTOBUF_PARAMETER } from './names.ts'
export * from './types.ts'
