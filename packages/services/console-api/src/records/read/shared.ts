import { KeyedSemaphore } from '@gregor/base'
import type { Part } from '@gregor/http'
import { RecordProcess } from '../../io/record-process.ts'
import { Throttle, ScanSlots } from './limits.ts'

export class Shared {
  readonly worker = new RecordProcess()
  readonly throttle = new Throttle()
  readonly slots = new ScanSlots()
  /** Limits how many slices each principal holds in memory, so that a throttled user cannot block other users. */
  readonly slices = new KeyedSemaphore<string>(4)
}

export const shared: Part<Shared> = { open: () => new Shared(), close: ({ worker }) => worker.close() }
