// These functions compile clients' schemas and run their regular expressions. Call them only in a `BoundedWorker`.
export { checkCompatibility } from './compatibility.ts'
export { inlineSchemaService } from './inline-service.ts'
export { formatSchema, inspectSchema } from './inspect.ts'
export { compileCodec, type PayloadCodec } from './payload-codec.ts'
