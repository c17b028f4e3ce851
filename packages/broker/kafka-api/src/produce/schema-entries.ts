import { asError } from '@gregor/base'
import { ErrorCode, errorInfo, type RecordsFault } from '@gregor/protocol'
import type { AppendEntry, AppendOutcome, Replicas } from '@gregor/replication'
import type { CheckSchemas, SchemaRule } from '../ports.ts'
import { refusedOutcome } from '../transactions/transactional-entries.ts'

export interface SchemaEntry {
  /** The batch's index in the list of entries to append. */
  readonly entry: number
  readonly rules: readonly SchemaRule[]
}

/** Validates the batches with the schema registry. Resolves with each rejected batch's outcome, keyed by index. */
export async function checkSchemaEntries(
  ports: { readonly checkSchemas: CheckSchemas; readonly replicas: Replicas },
  entries: readonly AppendEntry[],
  demanding: readonly SchemaEntry[]
): Promise<ReadonlyMap<number, AppendOutcome>> {
  const refused = new Map<number, AppendOutcome>()
  const check = async ({ entry, rules }: SchemaEntry): Promise<void> => {
    const fault = await ports.checkSchemas(entries[entry]!.records, rules).catch(unchecked)
    if (fault === undefined) return
    refused.set(entry, { ...refusedOutcome(fault.code), errorMessage: fault.message, recordErrors: fault.recordErrors })
    if (errorInfo(fault.code).retriable) ports.replicas.postpone(entries[entry]!)
  }
  await Promise.all(demanding.map(check))
  return refused
}

/** All producers retry on this error code, because it means that nothing was appended. */
const unchecked = (error: unknown): RecordsFault => ({
  code: ErrorCode.NOT_ENOUGH_REPLICAS,
  message: `The batch's schema ids cannot currently be checked against topic _schemas: ${asError(error).message}`
})
