import { onAbort, pause, type Scheduler, type Timer } from '@gregor/base'
import type { ChildAccess } from './bridge/broker-end.ts'
import { type Child, ChildError, type ChildProgram } from './child.ts'
import { startChild } from './io/start-child.ts'

export interface PoolOptions extends ChildProgram {
  /** Idle processes count too. */
  readonly processesMax: number
  /** How long work may wait for a free process. */
  readonly waitMs: number
  /** How long work may use a process. This includes the start of a new one. */
  readonly timeoutMs: number
  /** How long an idle process is kept. By default, each process is used only once. */
  readonly idleMs?: number
}

export interface PoolUse extends ChildAccess {
  /** A process is reused only for the same owner, so nothing in its memory can reach another one. */
  readonly owner?: string
  /** Aborting this signal kills the process, or ends the wait for one. */
  readonly signal?: AbortSignal
}

interface Idle {
  readonly child: Child
  readonly owner: string | undefined
  readonly timer: Timer
}

/** Starts processes of one program on demand, limits their number and time, and keeps idle ones for reuse. */
export class ChildPool {
  readonly #scheduler: Scheduler
  readonly #options: PoolOptions
  /** The process that has been idle the longest comes first. */
  readonly #idle = new Set<Idle>()
  readonly #busy = new Set<Child>()
  /** Aborting a waiter's controller tells it that a slot has been handed over. */
  readonly #waiting = new Set<AbortController>()
  #takenSlots = 0
  #isClosed = false

  constructor(scheduler: Scheduler, options: PoolOptions) {
    this.#scheduler = scheduler
    this.#options = options
  }

  get busyCount(): number {
    return this.#busy.size
  }

  /**
   * Lends a process to `work`, in the order of the calls. If the process exceeds a limit, it is killed, and its calls
   * reject with a ChildError. The process is not reused if `work` throws or kills it.
   */
  async run<Result>(use: PoolUse, work: (child: Child, isNew: boolean) => Promise<Result>): Promise<Result> {
    const hasSlot = await this.#takeSlot(use.signal)
    try {
      if (this.#isClosed || use.signal?.aborted) throw new ChildError('stopped', 'The process was not started.')
      if (!hasSlot) throw new ChildError('busy', 'All processes are busy.')
      return await this.#lend(use, work)
    } finally {
      if (hasSlot) this.#releaseSlot()
    }
  }

  /** Kills all processes. Running, waiting and later work fails as `stopped`. */
  async close(): Promise<void> {
    this.#isClosed = true
    const idle = Array.from(this.#idle, (one) => this.#take(one))
    await Promise.all([...idle, ...this.#busy].map((child) => child.kill()))
  }

  async #takeSlot(signal: AbortSignal | undefined): Promise<boolean> {
    if (this.#takenSlots < this.#options.processesMax) {
      this.#takenSlots++
      return true
    }
    const turn = new AbortController()
    this.#waiting.add(turn)
    const forget = onAbort(signal, () => turn.abort())
    await pause(this.#scheduler, this.#options.waitMs, turn.signal)
    forget()
    return !this.#waiting.delete(turn)
  }

  #releaseSlot(): void {
    const [next] = this.#waiting
    if (next === undefined) this.#takenSlots--
    else if (this.#waiting.delete(next)) next.abort()
  }

  async #lend<Result>(use: PoolUse, work: (child: Child, isNew: boolean) => Promise<Result>): Promise<Result> {
    const { timeoutMs, idleMs } = this.#options
    const own = [...this.#idle].findLast(({ owner, child }) => owner === use.owner && child.isAlive)
    const child = own === undefined ? this.#startAnother() : this.#take(own)
    const onTimeout = () => void child.kill(new ChildError('time', `It did not finish within ${timeoutMs / 1000} s.`))
    const timer = this.#scheduler.after(timeoutMs, onTimeout)
    const forget = onAbort(use.signal, () => void child.kill())
    let isKept = false
    this.#busy.add(child)
    try {
      child.grant(use)
      const result = await work(child, own === undefined)
      isKept = idleMs !== undefined && child.isAlive
      return result
    } finally {
      timer.cancel()
      forget()
      if (isKept) this.#keep(child, use.owner, idleMs!)
      else await child.kill()
      this.#busy.delete(child)
    }
  }

  #startAnother(): Child {
    const [oldest] = this.#idle
    if (oldest && this.#idle.size + this.#busy.size >= this.#options.processesMax) void this.#take(oldest).kill()
    return startChild(this.#options)
  }

  #keep(child: Child, owner: string | undefined, idleMs: number): void {
    const idle: Idle = { child, owner, timer: this.#scheduler.after(idleMs, () => void this.#take(idle).kill()) }
    child.grant({})
    this.#idle.add(idle)
  }

  #take(idle: Idle): Child {
    idle.timer.cancel()
    this.#idle.delete(idle)
    return idle.child
  }
}
