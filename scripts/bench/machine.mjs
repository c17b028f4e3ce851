import { arch, availableParallelism, cpus, loadavg } from 'node:os'

/** Describes the machine and its load at the time of the measurement. */
export function machine() {
  return {
    date: new Date().toISOString().slice(0, 10),
    node: process.version,
    cpu: `${availableParallelism()} x ${cpus()[0]?.model ?? arch()}`,
    load: Number(loadavg()[0].toFixed(1))
  }
}
