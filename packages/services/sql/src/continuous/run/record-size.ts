import type { ChildContext } from '@gregor/runtime/child'
import { askBroker } from '../calls.ts'

/** The batch header, the record's own fields, and a schema id. */
const RECORD_OVERHEAD_BYTES = 128

export const recordBytesMaxOf = async (context: Pick<ChildContext, 'call'>, topic: string): Promise<number> =>
  (await askBroker(context, 'sql.messageBytesMax', { topic })) - RECORD_OVERHEAD_BYTES
