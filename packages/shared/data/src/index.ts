export { CodecCache, type Found, type Opened } from './decoder/codec-cache.ts'
export * from './decoder/wire.ts'
export { type JsonReader, jsonReaders, RoundedNumber, withExactNumbers } from './envelope/payload.ts'
export { EnvelopeReader, parseBytes, envelopeJson, mayBeEnvelope } from './envelope/reader.ts'
export { envelopeTypeName } from './envelope/schema.ts'
export * from './json/floats.ts'
export { JSON_LENGTH_MAX, jsonOf, jsonPrinter, limitedJsonOf, physicalJson } from './json/form.ts'
export {
  compareDecimals,
  type DecimalNumber,
  isMultiple,
  isSameDecimal,
  parseDecimal,
  scaledInteger
} from './json/decimal-number.ts'
export { jsonProblem, parseJson, withoutComments } from './json/parse.ts'
export { positionIn } from './json/position.ts'
export { excerpt, printJson } from './json/print.ts'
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
export * from './types/access.ts'
export * from './types/decimal.ts'
export { Inference, unknownType } from './types/inference.ts'
export * from './types/logical.ts'
export { mergeSchemas } from './types/merge.ts'
export * from './types/mismatch.ts'
export * from './types/names.ts'
export { fieldIndexIn, resolver } from './types/resolve.ts'
export * from './types/schema.ts'
export * from './types/times.ts'
