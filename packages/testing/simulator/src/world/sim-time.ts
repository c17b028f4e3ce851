import { Violation } from '../types.ts'
import { EventQueue, type SimEvent } from './event-queue.ts'
import type { PlannedEvent, WorldTime } from './world-time.ts'

/** If more than this many events run at the same instant, the simulation is assumed to be in an infinite loop. */
const EVENTS_PER_MOMENT_MAX = 20_000
/** After this many events, control returns to Node so that it can report unhandled rejections. */
const EVENTS_PER_BURST = 200

export interface SimTimeOptions {
  readonly drain: () => void
  /** Runs a task as an event loop callback, outside any microtask. */
  readonly inCallback: <Value>(task: () => Value) => Promise<Value>
  readonly onEvent: (event: SimEvent) => void
  /** Called after an event and its microtasks have run. */
  readonly afterEvent: (event: SimEvent) => void
}

/** Simulated time. Only scheduled events run. They run in order, one at a time. */
export class SimTime implements WorldTime {
  nowMs = 0
  /** Every simulation starts on 2026-01-01. */
  readonly beganAtMs = 1_767_225_600_000
  executed = 0
  readonly #options: SimTimeOptions
  readonly #queue = new EventQueue()
  #order = 0
  #inOneMoment = 0

  constructor(options: SimTimeOptions) {
    this.#options = options
  }

  plan(event: PlannedEvent): SimEvent {
    const { delayMs, process, label, run } = event
    const planned = { atMs: this.nowMs + delayMs, order: this.#order++, process, label, run, cancelled: false }
    if (process?.dead !== true) this.#queue.push(planned)
    return planned
  }

  replan(event: SimEvent): void {
    if (!event.cancelled) this.#queue.push(Object.assign(event, { atMs: this.nowMs, order: this.#order++ }))
  }

  cancel(event: SimEvent): void {
    event.cancelled = true
  }

  /** Runs events until `done` returns true or simulated time reaches `untilMs`. Returns the last result of `done`. */
  async run(untilMs: number, done: () => boolean = () => false): Promise<boolean> {
    for (;;) {
      const reached = await this.#options.inCallback(() => this.#burst(untilMs, done))
      if (reached !== undefined) return reached
    }
  }

  /** Runs a limited number of events. Returns undefined if the run should continue. */
  #burst(untilMs: number, done: () => boolean): boolean | undefined {
    this.#options.drain()
    for (let left = EVENTS_PER_BURST; left > 0; left--) {
      if (done()) return true
      const event = this.#queue.peek()
      if (event === undefined || event.atMs > untilMs) {
        this.nowMs = untilMs
        return done()
      }
      this.#queue.pop()
      this.#execute(event)
    }
    return undefined
  }

  #execute(event: SimEvent): void {
    if (event.atMs > this.nowMs) this.#inOneMoment = 0
    else if (++this.#inOneMoment > EVENTS_PER_MOMENT_MAX) {
      throw new Violation(
        'L2',
        `time is not advancing at ${this.nowMs} ms: ${event.process?.name ?? 'world'} ${event.label}`
      )
    }
    this.nowMs = event.atMs
    const { process } = event
    if (process?.dead === true) return
    if (process?.frozen === true) {
      process.held.push(event)
      return
    }
    this.executed++
    this.#options.onEvent(event)
    event.run()
    this.#options.drain()
    this.#options.afterEvent(event)
  }
}
