import { setFlagsFromString } from 'node:v8'

/** Older versions of Node disable Maglev, and newer ones may not have these flags. */
const FIRST_MAJOR = 24
const LAST_MAJOR = 26

/**
 * Lets V8's mid-tier compiler, Maglev, optimize a function after about 100 calls instead of 500. Most of a broker's code
 * runs once per request and is much slower until it is optimized. With V8's defaults, a quiet broker therefore stays
 * slow for a long time after a restart, and again whenever a new kind of request invalidates the optimized code.
 *
 * Call this after startup, so that V8 does not optimize code that only runs during startup.
 */
export function optimizeEarly(): void {
  const major = Number.parseInt(process.versions.node, 10)
  if (major < FIRST_MAJOR || major > LAST_MAJOR) return
  setFlagsFromString('--invocation-count-for-maglev=100')
  setFlagsFromString('--minimum-invocations-after-ic-update=100')
}
