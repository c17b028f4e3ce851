import { KeyedSemaphore } from '@gregor/base'
import type { Part } from '@gregor/http'
import { RecordProcess } from '../../io/record-process.ts'
import { Pace, Seats } from './limits.ts'

/** What all readers of a broker share. */
export interface Shared {
  readonly worker: RecordProcess
  readonly pace: Pace
  readonly seats: Seats
  /** Limits the slices in memory. Each principal has a gate, so that one who waits for a quota holds up nobody else. */
  readonly slices: KeyedSemaphore<string>
}

export const shared: Part<Shared> = {
  open: () => ({ worker: new RecordProcess(), pace: new Pace(), seats: new Seats(), slices: new KeyedSemaphore(4) }),
  close: ({ worker }) => worker.close()
}
