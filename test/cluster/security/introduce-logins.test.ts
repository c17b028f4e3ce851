// Moves clients from a plaintext listener to a listener with TLS and authentication, using two rolling restarts.
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import kafkajs, { type Kafka, type Producer } from 'kafkajs'
import { CertificateAuthority } from '../../support/brokers/certificates.ts'
import { startTestCluster, stopBroker, type TestCluster } from '../../support/brokers/cluster.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { freePorts } from '../../support/brokers/ports.ts'
import { until } from '../../support/until.ts'

const topic = 'moved'
const authority = new CertificateAuthority()
const keyStore = authority.issue('/CN=broker').file
const login = 'org.apache.kafka.common.security.plain.PlainLoginModule'

/** The listeners that a broker will have after its next start. */
let listeners: readonly ('PLAINTEXT' | 'SECURED')[] = ['PLAINTEXT']
let securedPorts: number[]
let cluster: TestCluster
let secured: Kafka
beforeAll(async () => {
  securedPorts = await freePorts(3)
  cluster = await startTestCluster({
    settings: ({ id, kafkaPort, rpcPort }) => {
      const ports = { PLAINTEXT: kafkaPort, SECURED: securedPorts[id - 1] }
      const open = listeners.map((name) => `${name}://127.0.0.1:${ports[name]}`).join()
      return {
        listeners: `${open},CONTROLLER://127.0.0.1:${rpcPort}`,
        'advertised.listeners': open,
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SECURED:SASL_SSL,CONTROLLER:PLAINTEXT',
        'ssl.keystore.location': keyStore,
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.secured.plain.sasl.jaas.config': `${login} required user_alice="secret";`
      }
    }
  })
  secured = new kafkajs.Kafka({
    brokers: securedPorts.map((port) => `127.0.0.1:${port}`),
    ssl: { ca: readFileSync(authority.file) },
    sasl: { mechanism: 'plain', username: 'alice', password: 'secret' },
    logLevel: kafkajs.logLevel.NOTHING
  })
}, 90_000)
afterAll(async () => {
  await cluster?.dispose()
  authority.remove()
}, 90_000)

async function restartAll(client: Kafka): Promise<void> {
  for (const { id } of cluster.layout.brokers) {
    await stopBroker(cluster, id)
    await cluster.start(id)
    await cluster.ready(60_000)
    const inSync = () => withAdmin(client, (admin) => inSyncReplicas(admin, topic))
    const all = async (): Promise<boolean> => (await inSync()).every((isr) => isr.length === 3)
    await until('all replicas are in sync', () => all().catch(() => false), 60_000)
  }
}

/** Writes records one at a time. The returned function stops the writer and returns the acknowledged records. */
async function startWriter(kafka: Kafka, name: string): Promise<() => Promise<string[]>> {
  const producer: Producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const life = { running: true }
  const writing = (async () => {
    const values: string[] = []
    for (let count = 0; life.running; count++) {
      const value = `${name} ${count}`
      await producer.send({ topic, messages: [{ key: name, value }] })
      values.push(value)
    }
    return values
  })()
  // Errors are reported later, when the writer is stopped.
  writing.catch(() => {})
  return async () => {
    life.running = false
    const values = await writing
    await producer.disconnect()
    return values
  }
}

test('clients lose no records when they move to a listener with authentication', async () => {
  const plain = kafkaClient(cluster.bootstrap)
  await withAdmin(plain, (admin) => admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 3 }] }))
  const stopOld = await startWriter(plain, 'old')
  listeners = ['PLAINTEXT', 'SECURED']
  await restartAll(plain)
  const stopNew = await startWriter(secured, 'new')
  const old = await stopOld()
  listeners = ['SECURED']
  await restartAll(secured)
  const written = [...old, ...(await stopNew())]

  const consumer = secured.consumer({ groupId: 'reader' })
  await consumer.connect()
  try {
    const read: string[] = []
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) })
    await until('all records are read', () => read.length >= written.length)
    expect(read.toSorted()).toEqual(written.toSorted())
  } finally {
    await consumer.disconnect()
  }
}, 240_000)
