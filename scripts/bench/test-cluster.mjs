import { execFileSync } from 'node:child_process'
import { medians } from './measured.mjs'

const testing = new URL('../../dist/testing.cjs', import.meta.url).href
const runs = 9

/** The program runs in its own process, as a test file would. */
const program = `
const bare = { bytes: process.memoryUsage.rss(), ms: performance.now(), cpu: process.cpuUsage() }
const { createCluster } = await import(${JSON.stringify(testing)})
const importedMs = performance.now()
const cluster = await createCluster({ brokers: 3 })
const readyMs = performance.now()
const { user, system } = process.cpuUsage(bare.cpu)
const bytes = process.memoryUsage.rss() - bare.bytes
await cluster.stop()
console.log(JSON.stringify({
  'first import, ms': importedMs - bare.ms,
  'until three brokers are ready, ms': readyMs - importedMs,
  'both, ms': readyMs - bare.ms,
  'their CPU time, ms': (user + system) / 1000,
  'memory, MB': bytes / 1e6
}))
`

/** Measures the median cost of a three-broker test cluster, using the published bundle. */
export function runTestCluster() {
  const run = () => execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' })
  return medians(Array.from({ length: runs }, () => JSON.parse(run())))
}
