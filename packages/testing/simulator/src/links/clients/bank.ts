import type { Transaction } from '../ledger.ts'
import type { KnownPartition } from '../topics.ts'
import type { Behavior, Scene } from './client-loop.ts'
import { commit, openTransactional, send } from './producers.ts'

/**
 * Makes transfers, each with a debit in one partition and a credit in another. They come in quick bursts, so that a
 * failover often finds a transfer's markers on their way.
 */
export const teller =
  (scene: Scene, name: string, accounts: readonly KnownPartition[]): Behavior =>
  async (session) => {
    const { world, ledger } = scene
    const producer = await openTransactional(session, name)
    return async () => {
      for (let left = 1 + world.random.int(6); left > 0; left--) {
        const transaction: Transaction = { outcome: 'open' }
        const from = world.random.pick(accounts)!
        const to = world.random.pick(accounts.filter((account) => account !== from))!
        producer.beginTransaction()
        for (const account of [from, to])
          await send(scene, session, producer, [ledger.add({ ...account, transaction, sentMs: world.nowMs })])
        await (world.random.chance(0.1) ? producer.abortTransaction() : commit(scene, producer, transaction))
      }
    }
  }
