export { ByteWriter as AvroWriter } from './avro/binary.ts'
export { shortestFloat } from './floats.ts'
export { guidOfBytes, schemaGuid } from './guid.ts'
export { BoundedWorker } from './io/bounded-worker.ts'
export { SchemaProcess } from './io/schema-process.ts'
export { serveTasks } from './io/serve-tasks.ts'
export { compareDecimals, parseDecimal, scaledInteger } from './json/decimal-number.ts'
export { jsonProblem, parseJson, withoutComments } from './json/parse.ts'
export { printJson } from './json/print.ts'
export {
  integerOf,
  isJsonArray,
  isJsonObject,
  isSameJson,
  isUnicode,
  type Json,
  JsonNumber,
  type JsonObject,
  sortKeys,
  toPlain
} from './json/value.ts'
export * from './types.ts'
export { framePayload, readPayload, readSchemaTag, schemaHeaders, type SchemaTag } from './wire.ts'
