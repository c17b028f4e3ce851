import { setFlagsFromString } from 'node:v8'

/** Older versions of Node disable Maglev, and newer ones may not have these flags. */
const FIRST_MAJOR = 24
const LAST_MAJOR = 26
/** The flags that set how often a function must be called before it is optimized, with V8's defaults. */
const defaults = { 'invocation-count-for-maglev': 400, 'minimum-invocations-after-ic-update': 500 }
const WARM_UP_CALLS = 100
const WARM_UP_MS = 30_000

/**
 * Lets V8's mid-tier compiler, Maglev, optimize a function after about 100 calls instead of 500 while the broker warms
 * up. Most of a broker's code runs once per request and is much slower until it is optimized. The defaults are restored
 * afterwards, because a warm broker would spend extra CPU time on compiling code that runs only a few hundred times.
 *
 * Call this after startup, so that V8 does not optimize code that only runs during startup.
 */
export function optimizeEarly(warmUpMs = WARM_UP_MS): void {
  const major = Number.parseInt(process.versions.node, 10)
  if (major < FIRST_MAJOR || major > LAST_MAJOR) return
  for (const flag of Object.keys(defaults)) setFlagsFromString(`--${flag}=${WARM_UP_CALLS}`)
  setTimeout(() => {
    for (const [flag, calls] of Object.entries(defaults)) setFlagsFromString(`--${flag}=${calls}`)
  }, warmUpMs).unref()
}
