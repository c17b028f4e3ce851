import { KeyedSemaphore } from '@gregor/base'
import type { HttpNode, HttpRequest, Part } from '@gregor/http'
import { RecordProcess } from '../../io/record-process.ts'
import { Throttle, ScanSlots } from './limits.ts'

export class Shared {
  readonly worker: RecordProcess
  readonly throttle = new Throttle()
  readonly slots = new ScanSlots()
  /** Limits how many slices each principal holds in memory, so that a throttled user cannot block other users. */
  readonly slices = new KeyedSemaphore<string>(4)

  constructor({ scheduler }: HttpNode) {
    this.worker = new RecordProcess(scheduler)
  }
}

export const shared: Part<Shared> = { open: (node) => new Shared(node), close: ({ worker }) => worker.close() }

/** A scan needs a slot only after it has read this many bytes, so browsing never waits for other users' searches. */
export const SLOTLESS_BYTES = 8 << 20

/**
 * Returns the scan slot of a request. `claim` takes the bytes read so far, and returns a reason if the scan must stop.
 */
export function slotOf(request: HttpRequest) {
  const { node, caller } = request
  const { slots } = node.part(shared)
  // Without authentication, users can only be distinguished by their address.
  const user = caller.principal === 'User:ANONYMOUS' ? caller.address : caller.principal
  return {
    claim: (bytes: number) => (bytes > SLOTLESS_BYTES ? slots.claim(user, request) : undefined),
    leave: () => slots.leave(user, request)
  }
}
