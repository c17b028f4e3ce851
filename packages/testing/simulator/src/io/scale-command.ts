import { measureScale } from '../scale/measure-scale.ts'
import { drainMicrotasks, inCallback } from './microtasks.ts'

// Measures one cluster size and prints the figures as JSON. `npm run bench -- scale --brokers` runs this for each size.
//   node --expose-gc scale-command.js BROKERS PARTITIONS [LEVEL]

const [brokers = 10, partitions = 10_000, level = 4] = process.argv.slice(2).map(Number)

/** Before Node 22.19, only the CPU time of the whole process is available, which includes the GC's threads. */
const { threadCpuUsage } = process as { threadCpuUsage?: () => NodeJS.CpuUsage }

function cpuMs(): number {
  const { user, system } = threadCpuUsage?.() ?? process.cpuUsage()
  return (user + system) / 1_000
}

const collectGarbage = (): void => globalThis.gc?.()
const figures = await measureScale({
  brokers,
  partitions,
  level,
  cpuMs,
  collectGarbage,
  drain: drainMicrotasks,
  inCallback
})
console.log(
  JSON.stringify(figures, (_, value: unknown) => (typeof value === 'number' ? Number(value.toFixed(2)) : value))
)
