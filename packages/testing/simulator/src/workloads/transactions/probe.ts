import { Violation } from '../../types.ts'
import type { ClientProcess } from '../client/client-process.ts'
import type { TransactionHistory } from './transaction-history.ts'
import type { TransactionLog } from './transaction-log.ts'
import type { TransactionalClientOptions } from './producer-state.ts'
import { TransactionalClient } from './transactional-client.ts'

const ATTEMPTS_MAX = 5

/** L1: after the faults have ended, a new process can take over a transactional id and commit. */
export async function commitOnce(
  process: ClientProcess,
  history: TransactionHistory,
  producer: TransactionalClientOptions,
  logs: readonly TransactionLog[]
): Promise<void> {
  const client = new TransactionalClient(process, history, producer)
  await client.initialize()
  for (let attemptsLeft = ATTEMPTS_MAX; attemptsLeft > 0; attemptsLeft--) {
    const transaction = client.begin()
    const deliveries = logs.map((log) => ({ log, values: [`last ${attemptsLeft}`] }))
    const step = await client.write(transaction, deliveries)
    if (client.clockRefuses) return
    const end = await client.end(transaction, step === 'done')
    if (end === 'done' && step === 'done') return
    if (end === 'abort') await client.end(transaction, false)
    else if (end === 'fenced') await client.initialize()
    await process.pause()
  }
  throw new Violation('L1', `${producer.transactionalId}: no transaction was committed after the faults ended`)
}
