import { setFlagsFromString } from 'node:v8'
import { bufferPool } from '@gregor/base'
import { avoidNodeAbort } from '@gregor/server/node'

const unhandled: unknown[] = []
let watching = false

/**
 * Synchronously runs all pending microtasks. Node.js does this after each event loop callback, but it would be too slow
 * to run one loop iteration per simulated event. This function has no effect if it is called from a microtask.
 */
export const drainMicrotasks = microtaskCheckpoint()

/** Runs `task` as an event loop callback. Rejects if the task throws or causes an unhandled rejection. */
export function inCallback<Value>(task: () => Value): Promise<Value> {
  if (!watching) {
    watching = true
    avoidNodeAbort()
    bufferPool.poisons = true
    process.on('unhandledRejection', (reason) => unhandled.push(reason))
  }
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      if (unhandled.length > 0) return reject(unhandled.splice(0)[0])
      try {
        return resolve(task())
      } catch (error) {
        return reject(error)
      }
    })
  })
}

function microtaskCheckpoint(): () => void {
  setFlagsFromString('--allow-natives-syntax')
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- V8 exposes this only through its natives syntax
    return new Function('%PerformMicrotaskCheckpoint()') as () => void
  } finally {
    setFlagsFromString('--no-allow-natives-syntax')
  }
}
