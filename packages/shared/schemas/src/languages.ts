import type { SchemaType } from '@gregor/data'
import { avro } from './avro/index.ts'
import { jsonSchema } from './json-schema/index.ts'
import type { Language } from './language.ts'
import { protobuf } from './protobuf/index.ts'

export const languages: Record<SchemaType, Language<unknown>> = { AVRO: avro, JSON: jsonSchema, PROTOBUF: protobuf }
