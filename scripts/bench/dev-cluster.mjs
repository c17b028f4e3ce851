import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually } from './eventually.mjs'
import { writeOne } from './first-record.mjs'
import { medians } from './measured.mjs'
import { freePortRange } from './ports.mjs'
import { usageOfAll } from './process-usage.mjs'
import { createTopic } from './topics.mjs'

const runs = 7
const command = fileURLToPath(new URL('../../bin/gregor.cjs', import.meta.url))

/**
 * Runs `npx gregor dev` as if the package were installed. Returns the median cost of starting it. A start is complete
 * when a client has created a topic and written a record.
 */
export async function runDevCluster() {
  const measured = []
  for (let run = 0; run < runs; run++) measured.push(await startOnce())
  return medians(measured)
}

async function startOnce() {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-bench-'))
  await mkdir(join(directory, 'node_modules/.bin'), { recursive: true })
  await symlink(command, join(directory, 'node_modules/.bin/gregor'))
  const [kafka, rpc, admin] = [await freePortRange(3), await freePortRange(3), await freePortRange(3)]
  const options = ['--port', `${kafka}`, '--rpc-port', `${rpc}`, '--admin-port', `${admin}`]
  const startMs = performance.now()
  // Use a separate process group, as a terminal does, so that Ctrl-C reaches both npx and the command.
  const npx = spawn('npx', ['gregor', 'dev', ...options], { cwd: directory, stdio: 'ignore', detached: true })
  const ended = once(npx, 'exit')
  const { pid } = npx
  if (pid === undefined) throw new Error('npx did not start')
  try {
    const ports = [kafka, kafka + 1, kafka + 2]
    let topic
    await eventually(async () => (topic = await createTopic({ ports }, { name: 'greetings', partitions: 1 })))
    await eventually(() => writeOne(ports, topic))
    const readyMs = performance.now() - startMs
    const { cpuSeconds, residentBytes } = await usageOfAll(pid)
    return {
      'until the first record, ms': readyMs,
      'CPU time, ms': cpuSeconds * 1000,
      'memory of all processes, MB': residentBytes / 1e6
    }
  } finally {
    process.kill(-pid, 'SIGINT')
    await ended
    await rm(directory, { recursive: true, force: true })
  }
}
