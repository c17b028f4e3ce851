import { setTimeout as pause } from 'node:timers/promises'
import { rounded } from '../measured.mjs'
import { startQuietProducer } from './quiet-producer.mjs'

/**
 * The brokers keep working in the background after they respond. That work is considered finished once their total CPU
 * usage drops below this fraction of a core.
 */
const RESTING_CORES = 0.35
const REST_MS = 400
const REST_MS_MAX = 60_000

/**
 * Defines an experiment that runs at 1, 3 and 10 times a base size, alongside a low-rate producer. `stepsOf` receives
 * the cluster and the size, and returns one function per step. Each function resolves with the number of incorrect
 * responses. A data point has three values per step: the response time, the CPU time that the brokers use until they
 * are idle again, and the worst latency of the low-rate producer.
 */
export function growth(sizes, stepsOf) {
  return async function* measure({ startCluster, pick }) {
    const cluster = await startCluster()
    const quiet = await startQuietProducer(cluster)
    try {
      for (const size of pick(sizes)) {
        const steps = await stepsOf(cluster, size)
        await rest(cluster)
        const point = { size }
        let wrongAnswers = 0
        for (const [name, step] of Object.entries(steps)) {
          await quiet.slowestMs()
          const cpuBefore = await cluster.cpuSeconds()
          const start = performance.now()
          wrongAnswers += await step()
          point[`${name}Seconds`] = rounded((performance.now() - start) / 1000)
          await rest(cluster)
          point[`${name}CpuSeconds`] = rounded((await cluster.cpuSeconds()) - cpuBefore)
          point[`${name}QuietMs`] = Math.round(await quiet.slowestMs())
        }
        yield { ...point, memoryMb: rounded(await cluster.memoryMb()), wrongAnswers }
      }
    } finally {
      await quiet.stop()
    }
  }
}

async function rest(cluster) {
  for (let spentMs = 0; spentMs < REST_MS_MAX; spentMs += REST_MS) {
    const before = await cluster.cpuSeconds()
    await pause(REST_MS)
    if ((await cluster.cpuSeconds()) - before < (RESTING_CORES * REST_MS) / 1000) return
  }
}

const COST_FACTOR_MAX = 11
const QUIET_MS_MAX = 500
/** A step that takes less time than this is too short to compare. */
const SECONDS_MIN = 0.1

/**
 * Returns one sentence per problem. The possible problems are superlinear cost, wrong responses and a stalled
 * background producer.
 */
export function shortcomings({ steps }, points) {
  const [first, last] = [points[0], points.at(-1)]
  const found = steps.flatMap(({ field, label }) =>
    [
      ['Seconds', 'time'],
      ['CpuSeconds', 'CPU time']
    ].flatMap(([suffix, what]) => {
      const factor = last[`${field}${suffix}`] / Math.max(first[`${field}${suffix}`], SECONDS_MIN)
      const allowed = (COST_FACTOR_MAX / 10) * (last.size / first.size)
      return factor > allowed
        ? [`${label}: ${rounded(last.size / first.size)} times the size takes ${rounded(factor)} times the ${what}`]
        : []
    })
  )
  for (const point of points) {
    const { size, wrongAnswers } = point
    if (wrongAnswers > 0) found.push(`${wrongAnswers} responses were wrong at size ${size}`)
    for (const { field, label } of steps) {
      const waited = point[`${field}QuietMs`]
      if (waited > QUIET_MS_MAX) found.push(`${label}: the background producer waited ${waited} ms at size ${size}`)
    }
  }
  return found
}
