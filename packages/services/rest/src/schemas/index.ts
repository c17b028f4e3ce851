export { Decoder, decoderFor, EDITED_ENVELOPE, NO_SCHEMA_ID, type SchemaLookup } from './decoder.ts'
export { Encoder } from './encoder.ts'
