// Measures the utilization of each core five times per second. Run it on every machine that the chart should show.
import { cpus, hostname } from 'node:os'
import { setInterval } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'

const machine = process.env.MACHINE ?? hostname()
const kafka = new Kafka({
  clientId: `measure-${machine}`,
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.ERROR
})
// With idempotence, a retried request cannot duplicate or reorder measurements.
const producer = kafka.producer({ idempotent: true })
await producer.connect()

const stopping = new AbortController()
process.once('SIGINT', () => stopping.abort())
process.once('SIGTERM', () => stopping.abort())

let before = cpus()
let messages = []
try {
  for await (const _ of setInterval(200, undefined, { signal: stopping.signal })) {
    const now = cpus()
    messages.push(...now.map((core, index) => measurement(index, before[index].times, core.times)))
    before = now
    // Send one request per second, because a few large requests are cheaper than many small ones.
    if (messages.length < 5 * now.length) continue
    await producer.send({ topic: 'measurements', messages })
    messages = []
  }
} catch (error) {
  if (!stopping.signal.aborted) throw error
}
await producer.disconnect()

/** Returns a core's utilization between two samples, in percent. */
function measurement(core, earlier, later) {
  const passed = (name) => later[name] - earlier[name]
  const total = Object.keys(later).reduce((sum, name) => sum + passed(name), 0)
  const percent = total === 0 ? 0 : 100 * (1 - passed('idle') / total)
  // The core is the key, so its measurements stay in order.
  return { key: `${machine}/core ${core + 1}`, value: percent.toFixed(1), timestamp: String(Date.now()) }
}
