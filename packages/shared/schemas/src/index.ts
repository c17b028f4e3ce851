export { ByteWriter as AvroWriter } from './avro/binary.ts'
export { schemaGuid } from './guid.ts'
export * from './types.ts'
