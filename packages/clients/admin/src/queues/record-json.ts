import { isUtf8 } from 'node:buffer'
import type { KafkaRecord } from '@gregor/protocol'
import * as s from '../schema.ts'

export const bytesJson = s.nullable(
  s.union([s.string(), s.object({ base64: s.string() })], 'A string if the bytes are valid UTF-8.')
)

export type BytesJson = s.Infer<typeof bytesJson>

export const headersJson = (headers: KafkaRecord['headers']) =>
  headers.map(({ key, value }) => ({ key, value: jsonOf(value) }))

export function jsonOf(bytes: Buffer | null): BytesJson {
  if (bytes === null) return null
  return isUtf8(bytes) ? bytes.toString('utf8') : { base64: bytes.toString('base64') }
}
