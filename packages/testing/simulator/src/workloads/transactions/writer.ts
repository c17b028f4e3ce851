import type { Random } from '@gregor/base'
import type { ProducerSlot } from './producer-slot.ts'
import type { Transaction } from './transaction.ts'
import type { Step } from './producer-state.ts'
import type { Delivery, TransactionalClient } from './transactional-client.ts'
import type { TransactionLog } from './transaction-log.ts'

const RECORDS_MAX = 3
const ABORTS_OF_100 = 20
const STALLS_OF_100 = 4
/**
 * The percentage of transactions that end immediately. When such a transaction ends, the previous transaction's markers
 * may still be in flight.
 */
const IDLE_OF_100 = 10

/** Runs a producer that writes to a few partitions in each transaction and commits most transactions. */
export async function write(
  client: TransactionalClient,
  slot: ProducerSlot,
  { logs, intervalMs }: { readonly logs: readonly TransactionLog[]; readonly intervalMs: number }
): Promise<void> {
  const { process } = client
  const { random } = process.world
  if ((await client.initialize()) !== 'done') return
  while (slot.running) {
    const idle = random.int(100) < IDLE_OF_100
    if (!idle) await process.sleep(1 + random.int(2 * intervalMs))
    if (!slot.running) return
    slot.endanger(process)
    const transaction = client.begin()
    let step: Step = 'done'
    for (let rounds = idle ? 0 : 1 + random.int(2); rounds > 0 && step === 'done'; rounds--) {
      step = await client.write(transaction, drawDeliveries(random, logs))
    }
    if (random.int(100) < STALLS_OF_100) await process.sleep(client.options.timeoutMs * 1.3)
    const commit = step === 'done' && !idle && random.int(100) >= ABORTS_OF_100
    if (step === 'fenced' || !(await finish(client, transaction, commit))) return
  }
}

/** Ends a transaction, aborting it if it can no longer commit. Returns false if the process must exit. */
export async function finish(client: TransactionalClient, transaction: Transaction, commit: boolean): Promise<boolean> {
  const step = await client.end(transaction, commit)
  if (step !== 'abort') return step === 'done'
  return (await client.end(transaction, false)) === 'done'
}

function drawDeliveries(random: Random, logs: readonly TransactionLog[]): Delivery[] {
  const count = 1 + random.int(Math.min(3, logs.length))
  const first = random.int(logs.length)
  return Array.from({ length: count }, (_, turn) => {
    const log = logs[(first + turn) % logs.length]!
    const number = log.sends.length
    return { log, values: Array.from({ length: 1 + random.int(RECORDS_MAX) }, (__, index) => `${number}.${index}`) }
  })
}
