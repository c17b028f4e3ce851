import { KeyedSemaphore } from '@gregor/base'
import type { Part } from '@gregor/http'
import { RecordProcess } from '../../io/record-process.ts'
import { Throttle, ScanSlots } from './limits.ts'

export interface Shared {
  readonly worker: RecordProcess
  readonly throttle: Throttle
  readonly slots: ScanSlots
  /** Limits the slices in memory per principal, so that a user who is throttled by a quota does not block others. */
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
