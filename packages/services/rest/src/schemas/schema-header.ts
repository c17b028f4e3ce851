import { schemaHeaders } from '@gregor/schemas'
import type { OutgoingRecord } from '../writing/topic-writer.ts'

export const schemaHeaderOf = (
  { headers }: Pick<OutgoingRecord, 'headers'>,
  field: 'key' | 'value'
): Uint8Array | undefined => headers?.findLast(({ key }) => key === schemaHeaders[field])?.value ?? undefined
