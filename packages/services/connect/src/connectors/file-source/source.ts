import type { Source } from '../../kit/index.ts'
import { openTransport, validateTransport } from '../../transports/index.ts'
import { openReader } from './open-reader.ts'
import { Watcher } from './watcher.ts'

export const fileSource: Source = {
  validate: validateTransport,

  async *read(context, offsets) {
    const reader = await openReader(context.config)
    const transport = await openTransport(context)
    // Closing the connections interrupts an operation that is waiting for an unresponsive server.
    const close = (): void => transport.close()
    context.stopping.addEventListener('abort', close)
    try {
      yield* new Watcher({ context, transport, reader }, offsets).batches()
    } catch (error) {
      if (!context.stopping.aborted) throw error
    } finally {
      context.stopping.removeEventListener('abort', close)
      close()
    }
  }
}
