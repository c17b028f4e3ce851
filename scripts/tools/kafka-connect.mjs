// A real Kafka Connect worker with Debezium, for the connector tests and benchmark. scripts/install/connectors.sh
// installs it.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

const installation = fileURLToPath(new URL('../../.tmp/connect', import.meta.url))

/** These options favor a fast start over throughput. */
export const quickStart = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

/** Returns the jars of Kafka Connect and Debezium. Both directories contain Kafka's own jars, which are listed once. */
export function connectClassPath() {
  const jars = ['debezium', 'worker'].flatMap((directory) =>
    readdirSync(join(installation, directory)).map((name) => [name, join(installation, directory, name)])
  )
  return [...new Map(jars).values()].join(':')
}

/** Starts a distributed worker on loopback, with the converters of Kafka's sample worker config. */
export async function startKafkaConnect(freePorts, bootstrap, { javaOptions = quickStart, settings = {} } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'gregor-kafka-connect-'))
  const [port] = await freePorts(1)
  const url = `http://127.0.0.1:${port}`
  const storage = ['config', 'offset', 'status'].flatMap((kind) => [
    [`${kind}.storage.topic`, `kafka-connect-${kind}`],
    [`${kind}.storage.replication.factor`, 1]
  ])
  const allSettings = {
    'bootstrap.servers': bootstrap,
    listeners: url,
    'group.id': 'kafka-connect',
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    ...Object.fromEntries(storage),
    'offset.storage.partitions': 1,
    'status.storage.partitions': 1,
    'offset.flush.interval.ms': 1000,
    // By default, the worker scans every class, which takes most of its start time.
    'plugin.discovery': 'service_load',
    ...settings
  }
  const file = join(directory, 'worker.properties')
  const lines = Object.entries(allSettings).map(([name, value]) => `${name}=${value}\n`)
  writeFileSync(file, lines.join(''))
  const main = 'org.apache.kafka.connect.cli.ConnectDistributed'
  const java = ['java', ...javaOptions, '-Duser.timezone=UTC', '-cp', connectClassPath(), main, file]
  // The kernel kills the JVM when this process exits.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...java], { cwd: directory, stdio: 'pipe' })
  const ended = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => (output = (output + text).slice(-8000)))
  const request = async (method, path, body) => {
    const content = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    const response = await fetch(`${url}${path}`, { method, ...content })
    const text = await response.text()
    return { status: response.status, body: text === '' ? undefined : JSON.parse(text) }
  }
  const dispose = async () => {
    child.kill('SIGKILL')
    await ended
    rmSync(directory, { recursive: true, force: true })
  }
  while ((await request('GET', '/health').catch(() => undefined))?.status !== 200) {
    await sleep(200)
    if (child.exitCode === null && child.signalCode === null) continue
    await dispose()
    throw new Error(`Kafka Connect did not start. Check that the broker at ${bootstrap} is running.\n${output}`)
  }
  return { pid: child.pid, url, request, dispose }
}
