import { setFlagsFromString } from 'node:v8'

const WARM_UP_MS = 30_000

/** A V8 flag that sets how long a function must run before it is optimized. */
interface Threshold {
  readonly flag: string
  readonly v8Default: number
  readonly warmUp: number
}

/** Node 20 has only the TurboFan compiler, and counts the bytes of bytecode that a function has executed. */
const turboFan: readonly Threshold[] = [{ flag: 'interrupt-budget', v8Default: 67_584, warmUp: 20_000 }]
/** Node 24 to 26 use the faster Maglev compiler first, and count calls. */
const maglev: readonly Threshold[] = [
  { flag: 'invocation-count-for-maglev', v8Default: 400, warmUp: 100 },
  { flag: 'minimum-invocations-after-ic-update', v8Default: 500, warmUp: 100 }
]
/** Other versions of Node are left alone, because V8 changes these flags between releases. */
const thresholdsByMajor: Readonly<Record<number, readonly Threshold[]>> = {
  20: turboFan,
  24: maglev,
  25: maglev,
  26: maglev
}

/**
 * Lets V8 optimize functions three to five times sooner while the broker warms up. Most of a broker's code runs once
 * per request and is much slower until it is optimized. The defaults are restored afterwards, because a warm broker
 * would spend extra CPU time on compiling code that rarely runs.
 *
 * Call this after startup, so that V8 does not optimize code that only runs during startup.
 */
export function optimizeEarly(warmUpMs = WARM_UP_MS): void {
  const thresholds = thresholdsByMajor[Number.parseInt(process.versions.node, 10)]
  if (thresholds === undefined) return
  for (const { flag, warmUp } of thresholds) setFlagsFromString(`--${flag}=${warmUp}`)
  setTimeout(() => {
    for (const { flag, v8Default } of thresholds) setFlagsFromString(`--${flag}=${v8Default}`)
  }, warmUpMs).unref()
}
