import type { EventOwner, SimEvent } from './event-queue.ts'

export interface PlannedEvent {
  readonly delayMs: number
  /** Undefined for events that belong to the environment rather than to a process. */
  readonly process: EventOwner | undefined
  readonly label: string
  readonly run: () => void
}

/** The time source for processes, disks and networks: either simulated time (`SimTime`) or the host's real time. */
export interface WorldTime {
  /** Milliseconds since the start. */
  readonly nowMs: number
  /** The start time, in milliseconds since the Unix epoch. */
  readonly beganAtMs: number
  /** If the process is dead, the event is dropped. If the process is frozen, the event is added to the `held` list. */
  plan(event: PlannedEvent): SimEvent
  /** Reschedules a held event to run now. */
  replan(event: SimEvent): void
  cancel(event: SimEvent): void
}
