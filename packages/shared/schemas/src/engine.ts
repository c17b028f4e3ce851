// These functions compile client-supplied schemas and run the regular expressions in them. Call these functions only in
// a `BoundedWorker`.
export { checkCompatibility } from './compatibility.ts'
export { inlineSchemaService } from './inline-service.ts'
export { formatSchema, inspectSchema } from './inspect.ts'
export { compileCodec, type PayloadCodec } from './payload-codec.ts'
