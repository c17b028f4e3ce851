import { schemaHeaders } from '@gregor/schemas'
import type { OutgoingRecord } from '../writing/topic-writer.ts'

/** Returns the value of the header that identifies the key or value schema, if the record has one. */
export const schemaHeaderOf = (
  { headers }: Pick<OutgoingRecord, 'headers'>,
  field: 'key' | 'value'
): Uint8Array | undefined => headers?.findLast(({ key }) => key === schemaHeaders[field])?.value ?? undefined
