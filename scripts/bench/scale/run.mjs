import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { startCluster } from '../cluster.mjs'
import { machine } from '../machine.mjs'

/**
 * Runs one experiment and always stops its brokers afterwards. Returns the points and the machine description. If the
 * experiment failed or timed out, `incomplete` gives the reason. `signal` cancels the experiment.
 */
export async function runExperiment(experiment, { seconds, idleSeconds, pointsMax, onPoint, signal }) {
  const clusters = []
  const points = []
  const taken = { ...machine(), commit: commit(), seconds }
  const stop = stopAfter(experiment.secondsMax, signal)
  const context = {
    seconds,
    idleSeconds,
    pick: (values) => values.slice(0, pointsMax),
    startCluster: () => {
      stop.check()
      const starting = startCluster()
      clusters.push(starting)
      return starting
    }
  }
  let incomplete
  try {
    const measure = await experiment.measure()
    const iterator = measure(context)
    for (let step; (step = await Promise.race([iterator.next(), stop.reached])).done !== true;) {
      points.push(step.value)
      onPoint(step.value)
    }
  } catch (error) {
    incomplete = error.message
  } finally {
    stop.clear()
    for (const started of await Promise.allSettled(clusters)) await started.value?.stop()
  }
  return { taken, points, ...(incomplete === undefined ? {} : { incomplete }) }
}

/**
 * `reached` rejects on timeout or cancellation, and from then on `check` throws. `check` also throws once `clear` has
 * been called.
 */
function stopAfter(seconds, signal) {
  const stop = new AbortController()
  const reached = once(stop.signal, 'abort').then(() => stop.signal.throwIfAborted())
  // Avoid an unhandled rejection if nothing awaits this promise. Code that awaits it still sees the rejection.
  reached.catch(() => {})
  const interrupt = () => stop.abort(new Error('it was interrupted'))
  const timer = setTimeout(() => stop.abort(new Error(`it was stopped after ${seconds} s`)), seconds * 1000)
  signal.addEventListener('abort', interrupt)
  return {
    reached,
    check: () => stop.signal.throwIfAborted(),
    clear: () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', interrupt)
      stop.abort(new Error('the experiment has finished'))
    }
  }
}

/** Returns the checked-out commit, and whether there are uncommitted changes. */
function commit() {
  const git = (...args) => execFileSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' }).trim()
  try {
    const changed = git('status', '--porcelain', '--untracked-files=no', ':/', ':!/docs') !== ''
    return `${git('rev-parse', '--short', 'HEAD')}${changed ? ' with changes' : ''}`
  } catch {
    return 'unknown'
  }
}
