// An application with an embedded broker. The application writes a record, reads it back, and stops the broker. It then
// prints the record, along with any resources that the broker leaked. It takes a directory and a free port as
// arguments.
import { join } from 'node:path'
import process from 'node:process'
import { startBroker } from 'gregor'
import kafkajs from 'kafkajs'

const [directory, port] = process.argv.slice(2)
const before = state()
const broker = await startBroker({
  'log.dirs': [join(directory, 'data')],
  listeners: [`PLAINTEXT://127.0.0.1:${port}`]
})
const read = await writeAndRead(broker.bootstrap, 'hello')
await broker.stop()
// Sockets that were just closed disappear after one event-loop iteration.
await new Promise((resolve) => setImmediate(resolve))
const after = state()
const left = Object.keys(after).filter((what) => JSON.stringify(after[what]) !== JSON.stringify(before[what]))
console.log(JSON.stringify({ read, left: left.map((what) => ({ what, before: before[what], after: after[what] })) }))

/** The application's process-wide state. A library must not change it. */
function state() {
  return {
    listeners: process.eventNames().map((name) => [String(name), process.listenerCount(name)]),
    environment: { ...process.env },
    globals: Object.getOwnPropertyNames(globalThis),
    folder: process.cwd(),
    umask: process.umask(),
    exitCode: process.exitCode,
    resources: process.getActiveResourcesInfo().filter((name) => !/^(?:TTY|Pipe)Wrap$|Req$/.test(name))
  }
}

async function writeAndRead(bootstrap, value) {
  const kafka = new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  await producer.send({ topic: 'greetings', messages: [{ value }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'readers' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'greetings', fromBeginning: true })
  const found = await new Promise((resolve, reject) => {
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) }).catch(reject)
  })
  await consumer.disconnect()
  return found
}
