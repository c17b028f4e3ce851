import type { Scheduler } from './ports.ts'

/** Lets records and heartbeats have their turn first. */
export const yieldToEventLoop = ({ scheduler }: { readonly scheduler: Scheduler }): Promise<void> =>
  new Promise((resolve) => scheduler.defer(resolve))
