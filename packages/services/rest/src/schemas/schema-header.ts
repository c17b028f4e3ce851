import { schemaHeaders } from '@gregor/schemas'
import type { OutgoingRecord } from '../writing/topic-writer.ts'

/** The value of the header that names the schema of the key or value, if the record has one. */
export const schemaHeaderOf = (
  { headers }: Pick<OutgoingRecord, 'headers'>,
  field: 'key' | 'value'
): Uint8Array | undefined => headers?.findLast(({ key }) => key === schemaHeaders[field])?.value ?? undefined
