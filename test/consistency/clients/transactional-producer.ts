import type { Send, Transaction } from '../checker/history.ts'
import type { Stage } from './actor.ts'
import { MortalActor } from './mortal-actor.ts'
import { type SessionOptions, type Step, TransactionalSession } from './transactional-session.ts'

const recordsMax = 4
const pauseMs = 80
/** The percentages of transactions that end in an abort, a crash or a timeout. */
const abortsOf100 = 20
const crashesOf100 = 3
const dawdlesOf100 = 1
const crashMs = 60

/** The counters of one transactional id. They survive producer restarts. */
export interface Begun {
  transactions: number
  /** The number of batches sent to each partition. */
  readonly batches: Map<number, number>
}

/**
 * A transactional producer that writes to several partitions in each transaction. It commits most transactions and
 * aborts the rest. It occasionally crashes in the middle of a transaction. It exits if it is fenced.
 */
export class TransactionalProducer extends MortalActor {
  readonly #options: SessionOptions
  readonly #begun: Begun
  readonly #session: TransactionalSession

  constructor(stage: Stage, options: SessionOptions & { readonly name: string; readonly begun: Begun }) {
    super(stage, options.name)
    this.#options = options
    this.#begun = options.begun
    this.#session = new TransactionalSession(this, options)
  }

  protected override async live(): Promise<void> {
    let step = await this.#session.initialize()
    while (this.running && step === 'done') {
      await this.pause(pauseMs)
      if (this.running) step = await this.#transact()
    }
  }

  /** Runs one transaction. Returns 'done' if the producer can start another transaction. */
  async #transact(): Promise<Step> {
    const { random } = this.stage.world
    if (random.int(100) < crashesOf100) void this.#crashSoon()
    const transaction = this.#begin()
    let step: Step = 'done'
    for (let rounds = 1 + random.int(2); rounds > 0 && step === 'done'; rounds--) {
      step = await this.#session.write(transaction, this.#draw())
    }
    if (random.int(100) < dawdlesOf100) await this.#dawdle()
    if (step === 'over') return step
    const commit = step === 'done' && random.int(100) >= abortsOf100
    return this.#session.end(transaction, { commit })
  }

  #begin(): Transaction {
    const { history, world } = this.stage
    const transaction: Transaction = {
      transactionalId: this.#options.transactionalId,
      number: this.#begun.transactions++,
      process: this.name,
      beganMs: world.clock.monotonicMs(),
      sends: [],
      outcome: 'aborted',
      commitAskedMs: undefined
    }
    history.transactions.push(transaction)
    return transaction
  }

  /** Picks a random set of partitions and creates one batch for each. */
  #draw(): Send[] {
    const { partitions, world } = this.stage
    const { random, clock } = world
    const first = random.int(partitions)
    return Array.from({ length: 1 + random.int(partitions) }, (_, turn) => {
      const partition = (first + turn) % partitions
      const number = this.#begun.batches.get(partition) ?? 0
      this.#begun.batches.set(partition, number + 1)
      const { transactionalId: producer } = this.#options
      const length = 1 + random.int(recordsMax)
      const values = Array.from({ length }, (__, at) => `${producer}/${partition}/${number}.${at}`)
      const fate = { attempts: 0, possible: 0, ack: undefined }
      return { producer, partition, number, values, idempotent: true, sentMs: clock.monotonicMs(), ...fate }
    })
  }

  async #crashSoon(): Promise<void> {
    await this.pause(crashMs)
    if (this.running) this.crash()
  }

  /** Waits for longer than the transaction timeout. */
  async #dawdle(): Promise<void> {
    const { clock } = this.stage.world
    const untilMs = clock.monotonicMs() + 1.3 * this.#options.timeoutMs
    while (this.running && clock.monotonicMs() < untilMs) await this.pause(50)
  }
}
