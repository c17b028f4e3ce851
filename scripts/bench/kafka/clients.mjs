import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const CLIENT_MS_MAX = 400_000

/** The launcher for Apache Kafka's tools and brokers. */
export const kafkaScript = installed('GREGOR_KAFKA_SH')
const python = installed('GREGOR_PYTHON')

function installed(variable) {
  const path = process.env[variable]
  if (path === undefined) throw new Error(`${variable} is not set: run eval "$(scripts/install/interop.sh)" first`)
  return path
}

/** Switches to Kafka 4.4 for all brokers and tools that are started after this call. */
export function useKafka44() {
  process.env.KAFKA_HOME = fileURLToPath(new URL('../../../.tmp/kafka-4.4', import.meta.url))
}

/** Resolves with the last line that a program prints. */
export async function run(program, ...args) {
  const { stdout } = await promisify(execFile)(program, args.map(String), { timeout: CLIENT_MS_MAX })
  return stdout.trim().split('\n').at(-1)
}

const bootstrapOf = ({ ports }) => ports.map((port) => `127.0.0.1:${port}`).join()

/** Runs kafka-producer-perf-test with acks=all. */
export async function produce(cluster, { topic, records, recordBytes, rate = -1 }) {
  const load = ['--topic', topic, '--num-records', records, '--record-size', recordBytes, '--throughput', rate]
  const settings = ['--producer-props', `bootstrap.servers=${bootstrapOf(cluster)}`, 'acks=all']
  const line = await run(kafkaScript, 'run', 'org.apache.kafka.tools.ProducerPerformance', ...load, ...settings)
  const [, sent, perSecond, p99Ms] = /^(\d+) records sent, ([\d.]+) records\/sec.* (\d+) ms 99th/.exec(line).map(Number)
  return { records: sent, perSecond, p99Ms }
}

/** Runs kafka-consumer-perf-test. The rate excludes the time spent joining the group. */
export async function consume(cluster, { topic, records }) {
  const load = [
    '--bootstrap-server',
    bootstrapOf(cluster),
    '--topic',
    topic,
    '--messages',
    records,
    '--timeout',
    60_000
  ]
  const columns = (await run(kafkaScript, 'run', 'org.apache.kafka.tools.ConsumerPerformance', ...load)).split(', ')
  return { records: Number(columns[4]), perSecond: Number(columns[9]) }
}

/** Runs kafka-share-consumer-perf-test, whose members accept every record. */
export async function shareConsume(cluster, { topic, records, group, members }) {
  const load = ['--topic', topic, '--group', group, '--num-records', records, '--threads', members]
  const settings = ['--bootstrap-server', bootstrapOf(cluster), '--timeout', 60_000]
  const line = await run(kafkaScript, 'run', 'org.apache.kafka.tools.ShareConsumerPerformance', ...load, ...settings)
  const columns = line.split(', ')
  return { records: Number(columns[5]), perSecond: Number(columns[4]) }
}

/** Runs librdkafka with one record in flight at a time. */
export async function oneInFlight(cluster, { topic, records }) {
  const program = fileURLToPath(new URL('one_in_flight.py', import.meta.url))
  return JSON.parse(await run(python, program, bootstrapOf(cluster), topic, records))
}
