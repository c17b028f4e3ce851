import type { Session } from '@gregor/admin'
import {
  abortTransaction,
  describeTransaction,
  listTransactions,
  type OpenTransaction
} from '@gregor/admin/transactions'
import { duration, printable, time } from '@gregor/base/format'
import { InvalidInputError, partitionText } from '@gregor/client'
import { CommandError } from '../errors.ts'
import { resultText } from '../format/result-text.ts'
import { bullets, list, table } from '../format/table.ts'
import type { Report } from '../report.ts'

export async function listOpen(session: Session): Promise<Report> {
  const json = await listTransactions.run(session, {})
  return { json, text: listText(json.transactions, json.missing), healthy: json.missing.length === 0 }
}

const BLOCKED_MAX = 5

export function listText(transactions: readonly OpenTransaction[], missing: readonly string[]): string {
  const rows = transactions.map(({ id, producerId, state, hanging, startMs, ageMs, timeoutMs, holds }) => {
    const blocked = list(holds.slice(0, BLOCKED_MAX).map(partitionText))
    return [
      id ?? '(no coordinator)',
      producerId,
      hanging ? `${state} (hanging)` : state,
      startMs,
      duration(ageMs),
      timeoutMs === null ? null : duration(timeoutMs),
      holds.length > BLOCKED_MAX ? `${blocked} and ${holds.length - BLOCKED_MAX} more` : blocked
    ]
  })
  const heads = ['id', 'producer', 'state', 'start ms', 'open for', 'timeout', 'blocks']
  const found = rows.length === 0 ? 'no open transactions were found' : table(heads, rows)
  const doubts = missing.length === 0 ? [] : ['the list may be incomplete:', ...bullets(missing.map(printable))]
  return [found, ...doubts].join('\n')
}

export async function describe(session: Session, transactionalId: string): Promise<Report> {
  const json = await describeTransaction.run(session, { transactionalId })
  const { state, producerId, producerEpoch, timeoutMs, startMs, partitions } = json
  const head = `${transactionalId}: ${state}, producer ${producerId}, epoch ${producerEpoch}, timeout ${duration(timeoutMs)}`
  const details =
    startMs === null
      ? ['no transaction is open']
      : [
          `open since ${time(startMs)} (${duration(Math.max(0, session.clock.wallMs() - startMs))})`,
          `partitions: ${list(partitions.map(partitionText))}`
        ]
  return { json, text: [head, ...details].map(printable).join('\n') }
}

export async function abort(
  session: Session,
  argument: string | undefined,
  options: { readonly transactionalId?: string; readonly startMs?: number }
): Promise<Report> {
  const transactionalId = argument ?? options.transactionalId
  if (!transactionalId || transactionalId !== (options.transactionalId ?? argument))
    throw new InvalidInputError('specify one transactional id; `gregor transactions list` shows the open transactions')
  const startMs = options.startMs ?? (await describeTransaction.run(session, { transactionalId })).startMs
  if (startMs === null) throw new CommandError(`nothing was aborted: ${transactionalId} has no open transaction`)
  const json = await abortTransaction.run(session, { transactionalId, startMs })
  return { json, text: resultText(json) }
}
