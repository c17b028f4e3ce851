import { KeyedSemaphore } from '@gregor/base'
import type { Part } from '@gregor/http'
import { RecordProcess } from '../../io/record-process.ts'
import { Throttle, ScanSlots } from './limits.ts'

/** The state that all console readers on a broker share. */
export interface Shared {
  readonly worker: RecordProcess
  readonly throttle: Throttle
  readonly slots: ScanSlots
  /**
   * Limits the slices in memory. Each principal has its own semaphore, so that a user who is throttled by a quota does
   * not block other users.
   */
  readonly slices: KeyedSemaphore<string>
}

export const shared: Part<Shared> = {
  open: () => ({
    worker: new RecordProcess(),
    throttle: new Throttle(),
    slots: new ScanSlots(),
    slices: new KeyedSemaphore(4)
  }),
  close: ({ worker }) => worker.close()
}
