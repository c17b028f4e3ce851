// `npm start`: places orders, kills workers while they process them, and counts the outcomes.
import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { styleText } from 'node:util'
import { Kafka, logLevel } from 'kafkajs'
import { say, showBars } from './screen.js'
import { steps } from './steps.js'
import { startWorkers } from './workers.js'

const ordersPlaced = 1000
const ordersAtOnce = 20
const secondsBetweenKills = 5
const topics = ['new-orders', 'payments', 'shipments']
const run = Date.now().toString(36)

const stopping = new AbortController()
process.once('SIGINT', () => stopping.abort())
process.once('SIGTERM', () => stopping.abort())
const forSeconds = (seconds) => pause(1000 * seconds, undefined, { signal: stopping.signal })

const kafka = new Kafka({
  clientId: 'shop',
  brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.ERROR
})
const admin = kafka.admin()
await admin.connect()
const existing = await admin.listTopics()
const missing = topics.filter((topic) => !existing.includes(topic))
if (missing.length > 0) await admin.createTopics({ topics: missing.map((topic) => ({ topic, numPartitions: 3 })) })
await admin.disconnect()

/** The number of times that each order of this run appears in each topic. */
let found
let centsOrdered = 0
let centsCharged
// The counter reads everything from the beginning, so it uses its own group and commits no offsets.
const consumer = kafka.consumer({ groupId: `count-${randomUUID()}`, maxWaitTimeInMs: 500 })
await consumer.connect()
await consumer.subscribe({ topics, fromBeginning: true })
consumer.on(consumer.events.GROUP_JOIN, () => {
  found = Object.fromEntries(topics.map((topic) => [topic, new Map()]))
  centsCharged = 0
})
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, message }) => {
    const id = String(message.key)
    if (!id.startsWith(run)) return
    found[topic].set(id, (found[topic].get(id) ?? 0) + 1)
    if (topic === 'payments') centsCharged += JSON.parse(message.value).charged
  }
})

const producer = kafka.producer({ idempotent: true })
await producer.connect()
const workers = startWorkers(process.argv[2] ?? 'worker.js', Object.keys(steps), 2)
const drawing = setInterval(() => {
  showBars(
    ['placed', 'charged', 'shipped'].map((name, index) => ({
      name,
      count: found[topics[index]].size,
      total: ordersPlaced
    }))
  )
}, 100)

try {
  await Promise.all([placeOrders(), killWorkers()])
  for (let tries = 0; found.shipments.size < ordersPlaced && tries < 60; tries++) await forSeconds(1)
  // Wait for any duplicates to arrive.
  await forSeconds(2)
  report()
} catch (error) {
  if (!stopping.signal.aborted) throw error
} finally {
  clearInterval(drawing)
  await workers.stop()
  await Promise.all([consumer.disconnect(), producer.disconnect()])
}

async function placeOrders() {
  for (let number = 0; number < ordersPlaced; number += ordersAtOnce) {
    const orders = Array.from({ length: ordersAtOnce }, (_, index) => ({
      id: `${run}-${number + index}`,
      cents: 500 + Math.floor(9500 * Math.random())
    }))
    // The order id is the key, so an order's payment and shipment have the same partition number.
    await producer.send({
      topic: 'new-orders',
      messages: orders.map((order) => ({ key: order.id, value: JSON.stringify(order) }))
    })
    for (const { cents } of orders) centsOrdered += cents
    await forSeconds(0.4)
  }
}

async function killWorkers() {
  for (const step of ['charge', 'ship', 'charge', 'ship']) {
    await forSeconds(secondsBetweenKills)
    const pid = workers.kill(step)
    say(
      `${new Date().toLocaleTimeString('en-GB')}  ${styleText('red', `kill -9 ${pid}`)}, a worker at the step "${step}"`
    )
  }
}

function report() {
  const twice = (topic) => [...found[topic].values()].filter((times) => times > 1).length
  const euros = (cents) => `${(cents / 100).toLocaleString('en', { minimumFractionDigits: 2 })} €`
  const shippedOnce = found.shipments.size === ordersPlaced && twice('shipments') === 0
  const chargedOnce = found.payments.size === ordersPlaced && centsCharged === centsOrdered
  say('')
  say(`Orders    ${found['new-orders'].size} placed, ${found.payments.size} charged, ${found.shipments.size} shipped`)
  say(`Twice     ${twice('payments')} charged, ${twice('shipments')} shipped`)
  say(`Money     ${euros(centsOrdered)} ordered, ${euros(centsCharged)} charged`)
  say(
    chargedOnce && shippedOnce
      ? styleText('green', 'Every step happened exactly once.')
      : styleText('red', 'Not every step happened exactly once.')
  )
}
