export { Decoder, NO_SCHEMA_ID, type SchemaLookup } from './decoder.ts'
export { Encoder } from './encoder.ts'
export { schemaHeaderOf } from './schema-header.ts'
