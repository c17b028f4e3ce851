// Writes an alert to the topic `alerts` when a program reports five errors within ten seconds. Each program triggers at
// most one alert per minute.
import { kafka } from './kafka.js'

const errorsMin = 5
const withinMs = 10_000
const quietMs = 60_000
/** Maps each program to the timestamps of its recent errors and its last alert. */
const programs = new Map()

function isAlarming(name, time) {
  const { errors, alertedAt } = programs.get(name) ?? { errors: [], alertedAt: -quietMs }
  const recent = [...errors, time].filter((error) => error > time - withinMs)
  const alarming = recent.length >= errorsMin && time >= alertedAt + quietMs
  programs.set(name, { errors: recent, alertedAt: alarming ? time : alertedAt })
  return alarming
}

const producer = kafka.producer({ idempotent: true })
// All instances of this script join the same group, so each instance monitors a subset of the programs.
const consumer = kafka.consumer({ groupId: 'alert', maxWaitTimeInMs: 500 })
await producer.connect()
await consumer.connect()
await consumer.subscribe({ topic: 'logs' })
// kafkajs restarts the consumer after a retriable error. After any other error the process exits, so that the failure
// is noticed.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  // kafkajs commits a line's offset after this function has written the alert and returned. A crash can therefore
  // duplicate an alert, but cannot lose one.
  eachMessage: async ({ message: { key, value, timestamp } }) => {
    const name = String(key)
    if (!/\berror\b/i.test(String(value)) || !isAlarming(name, Number(timestamp))) return
    const alert = `${errorsMin} errors within ${withinMs / 1000} seconds, the last one: ${String(value)}`
    await producer.send({ topic: 'alerts', messages: [{ key: name, value: alert }] })
  }
})

async function stop() {
  await consumer.disconnect()
  await producer.disconnect()
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop())
