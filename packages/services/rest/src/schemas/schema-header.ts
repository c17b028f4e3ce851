import { schemaHeaders } from '@gregor/data'
import type { OutgoingRecord } from '../writing/topic-writer.ts'

export type Field = 'key' | 'value'

export const schemaHeaderOf = ({ headers }: Pick<OutgoingRecord, 'headers'>, field: Field): Uint8Array | undefined =>
  headers?.findLast(({ key }) => key === schemaHeaders[field])?.value ?? undefined
