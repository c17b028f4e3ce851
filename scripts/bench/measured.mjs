import { openConnection } from './connection.mjs'
import { median } from './moved.mjs'

/**
 * Runs `loop` twice: once to warm up and once to measure. Each leader gets one connection, or `clients` connections if
 * that option is set. `loop` receives the connection, the broker's partitions and a stop condition. It returns a count,
 * which is multiplied by `countEach` to get the number of records.
 */
export async function measured(
  cluster,
  { byLeader },
  loop,
  { seconds, warmSeconds = seconds, clients = 1, countEach }
) {
  const each = await openAll(byLeader, clients)
  const run = async (duration) => {
    const end = performance.now() + duration * 1000
    const over = () => performance.now() >= end
    return sum(await Promise.all(each.map(({ connection, partitions }) => loop(connection, partitions, over))))
  }
  try {
    await run(warmSeconds)
    return await costOf(cluster, async () => (await run(seconds)) * countEach)
  } finally {
    for (const { connection } of each) connection.close()
  }
}

/** Runs `work`, which must return a record count. Reports records per second and broker CPU time per record. */
export async function costOf(cluster, work) {
  const cpuBefore = await cluster.cpuSeconds()
  const start = performance.now()
  const records = await work()
  const elapsed = (performance.now() - start) / 1000
  const cpuSeconds = (await cluster.cpuSeconds()) - cpuBefore
  if (records === 0) throw new Error(`no records were processed in ${elapsed.toFixed(1)} s`)
  return {
    recordsPerSecond: Math.round(records / elapsed),
    cpuMicrosPerRecord: rounded((cpuSeconds * 1e6) / records)
  }
}

/** Returns the median of each metric over several measurements. */
export function medians(measured) {
  const medianOf = (name) => rounded(median(measured.map((each) => each[name])))
  return Object.fromEntries(Object.keys(measured[0]).map((name) => [name, medianOf(name)]))
}

export const rounded = (value) => Number(value.toPrecision(3))

async function openAll(byLeader, clients) {
  const opened = []
  try {
    for (const [port, partitions] of byLeader) {
      if (partitions.length === 0) continue
      for (let client = 0; client < clients; client++) {
        opened.push({ connection: await openConnection(port), partitions })
      }
    }
    return opened
  } catch (error) {
    for (const { connection } of opened) connection.close()
    throw error
  }
}

const sum = (values) => values.reduce((total, value) => total + value, 0)
