import { setFlagsFromString } from 'node:v8'

/** The V8 of Node 24 and older does not have this abort. */
const FIRST_AFFECTED_MAJOR = 25

let isSet = false

/**
 * Node 26.15.1 aborts with "Lazy deopt after a fast API call with return value is unsupported" if a garbage collection inside
 * `Buffer.copy` discards the optimized code that called it. This stops V8 from compiling such calls, in all threads of the process.
 *
 * Call it when the code is loaded and before it is hot: after a flag has changed, V8 rejects cached compiled code.
 */
export function avoidNodeAbort(): void {
  if (isSet || Number.parseInt(process.versions.node, 10) < FIRST_AFFECTED_MAJOR) return
  isSet = true
  setFlagsFromString('--no-turbo-fast-api-calls')
}
