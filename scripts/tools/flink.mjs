// A real Apache Flink with its SQL gateway, for the SQL tests and benchmark. scripts/install/flink.sh installs it.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const installation = fileURLToPath(new URL('../../.tmp/flink', import.meta.url))
const host = '127.0.0.1'

/** These options favor a fast start over throughput. */
const quickStart = ['-Xmx1500m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']
/** Flink's own start scripts open these packages to its serializers. */
const opened = ['java.lang', 'java.net', 'java.io', 'java.nio', 'java.time', 'java.util', 'java.util.concurrent']

/** Starts a cluster and a gateway in one JVM on loopback. */
export async function startFlink(freePorts, { javaOptions = quickStart, settings = {} } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'gregor-flink-'))
  const [restPort, gatewayPort] = await freePorts(2)
  const allSettings = {
    'execution.target': 'remote',
    'jobmanager.bind-host': host,
    'taskmanager.bind-host': host,
    'taskmanager.host': host,
    'rest.address': host,
    'rest.bind-address': host,
    'rest.port': restPort,
    'sql-gateway.endpoint.rest.address': host,
    'sql-gateway.endpoint.rest.bind-address': host,
    'sql-gateway.endpoint.rest.port': gatewayPort,
    'taskmanager.numberOfTaskSlots': 32,
    'taskmanager.memory.managed.size': '1g',
    'execution.checkpointing.dir': `file://${directory}/checkpoints`,
    ...settings
  }
  const args = [
    ...javaOptions,
    ...opened.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
    `-Djava.io.tmpdir=${directory}`,
    '-cp',
    `${installation}/lib/*:${installation}/classes`,
    'LocalFlink',
    ...Object.entries(allSettings).map(([name, value]) => `${name}=${value}`)
  ]
  // The JVM exits when its standard input ends, so it cannot outlive this process.
  const child = spawn('java', args, { cwd: directory, stdio: 'pipe' })
  const ended = once(child, 'close')
  let output = ''
  const ready = new Promise((resolve) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => /^ready$/m.test((output = (output + text).slice(-8000))) && resolve(true))
  })
  const dispose = async () => {
    child.kill('SIGKILL')
    await ended
    rmSync(directory, { recursive: true, force: true })
  }
  if (!(await Promise.race([ready, ended.then(() => false)]))) {
    await dispose()
    throw new Error(`Flink did not start. Run scripts/install/flink.sh.\n${output}`)
  }
  const restUrl = `http://${host}:${restPort}`
  const ask = async (path, method = 'GET') => (await fetch(`${restUrl}${path}`, { method })).json()
  const jobs = async () => (await ask('/jobs/overview')).jobs
  return {
    pid: child.pid,
    gatewayUrl: `http://${host}:${gatewayPort}`,
    jobs,
    failureOf: async (id) => (await ask(`/jobs/${id}/exceptions`)).exceptionHistory.entries[0]?.stacktrace,
    cancel: async (id) => void (await ask(`/jobs/${id}`, 'PATCH')),
    dispose
  }
}
