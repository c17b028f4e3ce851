// `npm run bench -- scale` measures the cluster at 1, 3 and 10 times a base load. The load consists of topics,
// partitions, transactional ids, groups, connections and so on. Meanwhile, a background producer sends a record every
// 50 ms. The command takes a few minutes on two cores. It exits with 1 if a tenfold load costs more than eleven times
// as much, if a response is wrong, or if the background producer waits more than 500 ms. --all adds the throughput,
// latency and startup curves, which take another ten minutes.
//
// It writes docs/reference/plots/scale.json (the measurements), docs/reference/plots/*.svg (one plot per experiment)
// and docs/reference/scale.md. An experiment that does not run keeps its earlier results.
//   npm run bench -- scale [--all] [--only record-size,producers …] [--seconds 4] [--idle-seconds 10] [--points 2] [--out DIRECTORY]
//   --brokers        measure only the simulated clusters of 10, 30 and 100 brokers
//   --points N       measure only the first N points of each curve, as a smoke test
//   --out DIRECTORY  write there instead of to docs
//   --render-only    regenerate the page and plots from the stored measurements
//   --check          exit with 1 if the page or a plot does not match the stored measurements
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { experiments } from './experiments.mjs'
import { differences, readResults, render, writeResults } from './store.mjs'

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    all: { type: 'boolean', default: false },
    brokers: { type: 'boolean', default: false },
    seconds: { type: 'string', default: '4' },
    'idle-seconds': { type: 'string', default: '10' },
    points: { type: 'string', default: 'Infinity' },
    out: { type: 'string', default: fileURLToPath(new URL('../../../docs/reference', import.meta.url)) },
    'render-only': { type: 'boolean', default: false },
    check: { type: 'boolean', default: false }
  }
})
const directory = resolve(values.out)

if (values.check) {
  const wrong = await differences(directory)
  for (const path of wrong) {
    console.error(`${path} is not what plots/scale.json says: run npm run bench -- scale --render-only`)
  }
  process.exitCode = wrong.length === 0 ? 0 : 1
} else if (values['render-only']) await render(directory)
else if (values.brokers) await simulate()
else await measure()

async function simulate() {
  const { measureBrokers } = await import('./brokers.mjs')
  const brokers = measureBrokers({ pointsMax: positive('points'), onPoint: (point) => console.log(point) })
  await writeResults(directory, { ...(await readResults(directory)), brokers })
  await render(directory)
}

async function measure() {
  const interrupted = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => interrupted.abort())
  const options = {
    seconds: positive('seconds'),
    idleSeconds: positive('idle-seconds'),
    pointsMax: positive('points'),
    onPoint: (point) => console.log(`  ${JSON.stringify(point)}`),
    signal: interrupted.signal
  }
  const { runExperiment } = await import('./run.mjs')
  const { shortcomings } = await import('./growth.mjs')
  for (const experiment of chosen()) {
    console.log(experiment.name)
    const start = performance.now()
    const result = await runExperiment(experiment, options)
    const took = `${((performance.now() - start) / 1000).toFixed(0)} s`
    console.log(
      result.incomplete === undefined ? `  done after ${took}` : `  FAILED after ${took}: ${result.incomplete}`
    )
    if (result.incomplete !== undefined) process.exitCode = 1
    if (interrupted.signal.aborted) return
    if (result.points.length === 0) continue
    for (const shortcoming of experiment.steps === undefined ? [] : shortcomings(experiment, result.points)) {
      console.log(`  TOO MUCH: ${shortcoming}`)
      process.exitCode = 1
    }
    await writeResults(directory, { ...(await readResults(directory)), [experiment.name]: result })
    await render(directory)
  }
}

function chosen() {
  if (values.only === undefined)
    return values.all ? experiments : experiments.filter(({ steps }) => steps !== undefined)
  const names = values.only.split(',')
  const known = experiments.map(({ name }) => name)
  const unknown = names.filter((name) => !known.includes(name))
  if (unknown.length > 0)
    throw new Error(`unknown experiment ${unknown.join(', ')}; valid experiments are ${known.join(', ')}`)
  return experiments.filter(({ name }) => names.includes(name))
}

function positive(option) {
  const value = Number(values[option])
  if (!(value > 0)) throw new Error(`--${option} is ${values[option]}, and must be a number above 0`)
  return value
}
