import type { Scheduler } from './ports.ts'

/** Yields to the event loop, so that pending records and heartbeats are processed first. */
export const yieldToEventLoop = ({ scheduler }: { readonly scheduler: Scheduler }): Promise<void> =>
  new Promise((resolve) => scheduler.defer(resolve))
