import { setFlagsFromString } from 'node:v8'

/** The V8 versions in Node 24 and older do not have this bug. */
const FIRST_AFFECTED_MAJOR = 25

let isSet = false

/**
 * Node 26.15.1 aborts if a garbage collection inside `Buffer.copy` discards the caller's optimized code. The error is
 * "Lazy deopt after a fast API call with return value is unsupported". This function stops V8 from compiling such calls
 * in any thread of the process.
 *
 * Call this after the code is loaded but before it becomes hot. V8 rejects cached code once a flag has changed.
 */
export function avoidNodeAbort(): void {
  if (isSet || Number.parseInt(process.versions.node, 10) < FIRST_AFFECTED_MAJOR) return
  isSet = true
  setFlagsFromString('--no-turbo-fast-api-calls')
}
