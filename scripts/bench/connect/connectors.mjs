import { execFileSync } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { endOffsets } from '../../../packages/clients/client/dist/index.js'
import { eventually } from '../eventually.mjs'
import { processUsage } from '../process-usage.mjs'

/** Calls Kafka Connect's API at `url`. */
export async function call(url, method, path, body) {
  const content = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const response = await fetch(`${url}${path}`, { method, ...content })
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`)
}

export const connectUrl = ({ adminPorts }) => `http://127.0.0.1:${adminPorts[0]}/connect`

/**
 * Creates a connector and returns the id of its process. The cluster must have a single broker and no other connectors.
 */
export async function startOnGregor(cluster, name, config) {
  await call(connectUrl(cluster), 'POST', '/connectors', { name, config })
  const pattern = new RegExp(`^ *(\\d+) +${cluster.pids()[0]} .*connector-process`, 'm')
  const find = () => pattern.exec(execFileSync('ps', ['-A', '-ww', '-o', 'pid=,ppid=,args='], { encoding: 'utf8' }))
  await eventually(async () => find() !== null)
  return Number(find()[1])
}

/**
 * The offset also counts about ten transaction markers per second, which is negligible compared with the number of
 * records.
 */
export async function committedEnd(context, topic) {
  const [{ offset }] = await endOffsets(context.cluster, [{ topic, partition: 0 }], { readCommitted: true })
  return offset
}

/**
 * Measures a process until `isDone` returns true. The process is suspended during `prepare`, so all its input is ready
 * when it resumes.
 */
export async function measure(pid, records, { prepare, isDone }) {
  process.kill(pid, 'SIGSTOP')
  try {
    await prepare?.()
  } finally {
    process.kill(pid, 'SIGCONT')
  }
  const [startMs, before] = [performance.now(), await processUsage(pid)]
  let peakBytes = 0
  for (const deadlineMs = startMs + 600_000; !(await isDone()); await pause(50)) {
    if (performance.now() > deadlineMs) throw new Error('the connector has not finished in ten minutes')
    peakBytes = Math.max(peakBytes, (await processUsage(pid)).residentBytes)
  }
  return {
    rate: (records * 1000) / (performance.now() - startMs),
    micros: (((await processUsage(pid)).cpuSeconds - before.cpuSeconds) * 1e6) / records,
    peakMb: peakBytes / 1e6
  }
}
