import type { EventOwner, SimEvent } from './event-queue.ts'

/** An event that is to happen. */
export interface PlannedEvent {
  readonly delayMs: number
  /** Undefined = the world around the processes. */
  readonly process: EventOwner | undefined
  readonly label: string
  readonly run: () => void
}

/** The time in which processes, disks and networks live: simulated (`SimTime`), or that of a host. */
export interface WorldTime {
  /** Milliseconds since it began. */
  readonly nowMs: number
  /** When it began, in milliseconds since 1970. */
  readonly beganAtMs: number
  /** Events of a dead process do not happen; those of a frozen one are in its `held`. */
  plan(event: PlannedEvent): SimEvent
  /** Plans an event that was held back anew, for now. */
  replan(event: SimEvent): void
  cancel(event: SimEvent): void
}
