import { afterAll, expect, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { signalTask, taskProcesses } from '../sql/support/continuous.ts'
import { TEST_MS, until } from '../sql/support/patience.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, sendByPartition } from '../support/clients/kafka.ts'
import { ConnectClient } from './support/connect.ts'
import { closeReceivers, startReceiver } from './support/webhook-receiver.ts'

/**
 * After each broker fault, the test must wait for 15-second locks to expire, so broker faults run only if
 * CONNECT_ROUNDS is set.
 */
const ROUNDS = Number(process.env['CONNECT_ROUNDS'] ?? 0)
const BROKERS = ROUNDS === 0 ? 1 : 3
const KEYS = 100
const PER_KEY_AND_FAULT = 12
let cluster: TestCluster

afterAll(async () => {
  closeReceivers()
  await cluster?.dispose()
})

test(
  'delivers every webhook in order per key despite outages and restarts',
  async () => {
    cluster = await startTestCluster({ brokers: BROKERS })
    let api = new ConnectClient(cluster)
    /** A request may be repeated, so only the first arrival of each id counts. */
    const ids = new Set<unknown>()
    const arrived = new Map<unknown, number[]>()
    /**
     * Maps a webhook count to the fault that the receiver triggers at that count, so that faults occur while requests
     * are in flight.
     */
    const triggers = new Map<number, () => void>()
    let requests = 0
    let isDown = false
    let perKey = 0
    const allArrive = () => until('all webhooks have arrived', () => ids.size === perKey * KEYS)
    const url = await startReceiver((body, { 'webhook-id': id, 'kafka-key': key }) => {
      if (isDown) return ++requests % 2 === 0 ? [503] : undefined
      if (++requests % 97 === 0) return [500]
      if (!ids.has(id)) arrived.set(key, [...(arrived.get(key) ?? []), Number(body)])
      ids.add(id)
      triggers.get(ids.size)?.()
      triggers.delete(ids.size)
      return [204]
    })
    // The status is unavailable during a broker failure.
    const status = () =>
      api.status('hook').then(
        ({ gregor }) => gregor,
        () => undefined
      )
    /** Returns the broker that runs the connector, and sends later requests to a different broker. */
    const host = async () => {
      const childrenOf = (broker: number) => taskProcesses(cluster, broker, 'connector-process')
      const running = async () => {
        const broker = (await status())?.broker
        return broker && childrenOf(broker).length > 0 ? broker : undefined
      }
      const broker = await until('the connector has a process', running)
      api = new ConnectClient(cluster, { broker: (broker % BROKERS) + 1 })
      return { broker, pids: childrenOf(broker) }
    }
    type Fault = (target: Awaited<ReturnType<typeof host>>) => void | Promise<void>
    const killTask: Fault = ({ pids }) => pids.forEach((pid) => signalTask(pid, 'SIGKILL'))
    const killDuringOutage: Fault = async (target) => {
      isDown = true
      await api.until('hook', ({ tasks }) => tasks[0]!.trace?.includes('has not been delivered yet') === true)
      await killTask(target)
      isDown = false
    }
    const killHost: Fault = async ({ broker }) => {
      await killBroker(cluster, broker)
      await cluster.start(broker)
    }
    const freeze =
      (withTask: boolean): Fault =>
      async ({ broker, pids }) => {
        const frozen = [cluster.process(broker).pid, ...(withTask ? pids : [])]
        for (const pid of frozen) signalTask(pid, 'SIGSTOP')
        try {
          await until('the connector has moved', async () => ((await status())?.broker ?? broker) !== broker)
          await allArrive()
        } finally {
          for (const pid of frozen) signalTask(pid, 'SIGCONT')
        }
      }
    const usual = [killTask, killDuringOutage]
    const faults =
      ROUNDS === 0
        ? usual
        : Array.from({ length: ROUNDS }, () => [...usual, killHost, freeze(true), freeze(false)]).flat()
    await api.createTopic('events', 3)
    await api.create('hook', { 'connector.class': 'webhook-sink', topics: 'events', 'webhook.url': url })
    for (const fault of faults) {
      const target = await host()
      const hit = new Promise((resolve) => triggers.set(ids.size + 100, () => resolve(fault(target))))
      // The receiver accepts no webhooks until the whole backlog has been produced, so the faults cannot affect the
      // producer.
      isDown = true
      await produce(perKey)
      perKey += PER_KEY_AND_FAULT
      isDown = false
      await hit
      await allArrive()
      await cluster.ready(60_000)
    }
    const inOrder = Array.from({ length: perKey }, (_, n) => n)
    expect([...arrived.values()]).toEqual(Array.from({ length: KEYS }, () => inOrder))
    expect(await api.read('dlq.connect-hook')).toEqual([])
  },
  TEST_MS * Math.max(1, ROUNDS)
)

async function produce(first: number): Promise<void> {
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner
  const producer = kafkaClient(cluster.bootstrap).producer({ createPartitioner })
  const messages = Array.from({ length: KEYS * PER_KEY_AND_FAULT }, (_, index) => ({
    key: `key-${index % KEYS}`,
    partition: (index % KEYS) % 3,
    value: String(first + Math.floor(index / KEYS))
  }))
  await producer.connect()
  try {
    await sendByPartition(producer, { topic: 'events', messages })
  } finally {
    await producer.disconnect()
  }
}
