import { randomBytes, randomInt } from 'node:crypto'
import type { CallHandlers } from '../bridge/channel.ts'
import { type ChildContext, ChildEnd } from '../bridge/child-end.ts'
import { socketToBroker, writeChunks } from './sockets.ts'

export type { ChildContext }

export interface BrokerBridge extends ChildContext {
  /** Returns a context with its own connections and signal, for one query or task. End it with `cluster.close()`. */
  readonly openContext: (stopping: AbortSignal) => ChildContext
}

/**
 * Call this once in the main thread of a process that `startChild` started, and at most once in one worker thread that
 * lives as long as the process. The broker can call the main thread's `handlers`.
 */
export function connectToBroker(handlers: CallHandlers = {}): BrokerBridge {
  const socket = socketToBroker((chunk) => end.channel.receive(chunk))
  const end: ChildEnd = new ChildEnd({
    write: (chunks) => writeChunks(socket, chunks),
    handlers,
    clientId: process.env['GREGOR_CLIENT_ID'] ?? 'gregor',
    clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
    random: { int: (below) => randomInt(below), bytes: (count) => randomBytes(count) },
    scheduler: {
      after: (delayMs, task) => {
        const timer = setTimeout(task, Math.min(Math.ceil(delayMs), 2 ** 31 - 1))
        return { cancel: () => clearTimeout(timer) }
      },
      defer: (task) => void setImmediate(task)
    }
  })
  return { ...end.openContext(new AbortController().signal), openContext: (stopping) => end.openContext(stopping) }
}
