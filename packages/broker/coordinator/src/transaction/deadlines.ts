import type { TransactionContext } from './context.ts'
import type { TransactionMetadata } from './metadata.ts'
import type { Deadline } from './state.ts'

/**
 * Returns the deadline of an ongoing transaction. The first call sets the deadline. The wall clock may jump, and the
 * previous coordinator's clock may be off by years. For that reason, if the transaction started under the previous
 * coordinator, the remaining time is clamped between 0 and the transaction timeout.
 */
export function deadlineOf(
  context: TransactionContext,
  transactionalId: string,
  transaction: TransactionMetadata
): Deadline {
  const { deadlines } = context.state
  const known = deadlines.get(transactionalId)
  const { startMs, timeoutMs } = transaction
  if (known?.startMs === startMs) return known
  const leftMs = Math.min(Math.max(startMs + timeoutMs - context.now.wallMs, 0), timeoutMs)
  const deadline = { startMs, monotonicMs: context.now.monotonicMs + leftMs }
  deadlines.set(transactionalId, deadline)
  return deadline
}

/** Timeouts are checked periodically as long as there are ongoing transactions. */
export function armTimeouts(context: TransactionContext): void {
  if (context.state.sweeps.timeouts) return
  context.state.sweeps.timeouts = true
  context.after(context.settings['transaction.abort.timed.out.transaction.cleanup.interval.ms'], {
    type: 'timeouts-timer'
  })
}

/** Expiry is checked periodically as long as there are any transactional ids. */
export function armExpiry(context: TransactionContext): void {
  if (context.state.sweeps.expiry) return
  context.state.sweeps.expiry = true
  context.after(context.settings['transaction.remove.expired.transaction.cleanup.interval.ms'], {
    type: 'expiry-timer'
  })
}
