import type { ClientWorld } from '../../types.ts'
import { ClientProcess } from '../client/client-process.ts'
import type { TransactionHistory } from './transaction-history.ts'
import type { TransactionalClientOptions } from './producer-state.ts'
import { TransactionalClient } from './transactional-client.ts'

/** The code that one process runs. The process uses the transactional id of its slot. */
export type Life = (client: TransactionalClient, slot: ProducerSlot) => Promise<void>

export interface ProducerSlotOptions extends TransactionalClientOptions {
  readonly topics: readonly string[]
  readonly worlds: readonly ClientWorld[]
  readonly history: TransactionHistory
  readonly life: Life
}

/**
 * The percentage of transactions during which the process is killed. The next constant is the percentage of
 * transactions during which a second process starts with the same transactional id.
 */
const KILLED_OF_100 = 8
const RIVAL_OF_100 = 6
const KILL_MS_MAX = 800
const RESTART_MS_MAX = 1500
/** When the workload stops, one in N processes is killed. The coordinator must end any transactions left open. */
const ABANDON_ONE_IN = 3

/**
 * A transactional id that is used by a series of processes. Sometimes two processes believe that they own the id at the
 * same time.
 */
export class ProducerSlot {
  readonly options: ProducerSlotOptions
  readonly #world: ClientWorld
  readonly #living = new Set<ClientProcess>()
  #started = 0
  #running = false
  readonly counts = { transactionalProcesses: 0, killedProcesses: 0, rivals: 0 }

  constructor(options: ProducerSlotOptions) {
    this.options = options
    this.#world = options.worlds[0]!
  }

  get running(): boolean {
    return this.#running
  }

  get idle(): boolean {
    return !this.#running && this.#living.size === 0
  }

  start(): void {
    this.#running = true
    this.#spawn()
  }

  stop(): void {
    this.#running = false
    for (const process of this.#living) if (this.#world.random.int(ABANDON_ONE_IN) === 0) this.#kill(process)
  }

  /** Called before a transaction starts. It may schedule this process to be killed or a competing process to start. */
  endanger(process: ClientProcess): void {
    const { random, scheduler } = this.#world
    const outcome = random.int(100)
    if (outcome < KILLED_OF_100) {
      scheduler.after(1 + random.int(KILL_MS_MAX), () => {
        if (!this.#living.has(process)) return
        this.#kill(process)
        this.#restart()
      })
    } else if (outcome < KILLED_OF_100 + RIVAL_OF_100 && this.#living.size === 1) {
      this.counts.rivals++
      scheduler.after(1 + random.int(KILL_MS_MAX), () => this.#spawn())
    }
  }

  #kill(process: ClientProcess): void {
    this.counts.killedProcesses++
    this.#living.delete(process)
    process.die()
  }

  #restart(): void {
    this.#world.scheduler.after(1 + this.#world.random.int(RESTART_MS_MAX), () => {
      if (this.#living.size === 0) this.#spawn()
    })
  }

  #spawn(): void {
    if (!this.#running) return
    const { transactionalId, topics, worlds, history, life } = this.options
    const name = `${transactionalId}-${this.#started}`
    const process = new ClientProcess(worlds[this.#started++ % worlds.length]!, { name, topics })
    this.#living.add(process)
    this.counts.transactionalProcesses++
    process.live(async () => {
      await process.learnTopics()
      await life(new TransactionalClient(process, history, this.options), this)
      this.#living.delete(process)
      process.die()
      this.#restart()
    })
  }
}
