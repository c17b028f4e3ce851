// Enables mutual TLS between three brokers and then rotates their certificates. Clients keep writing during the test.
import { copyFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { Kafka } from 'kafkajs'
import { CertificateAuthority } from '../../support/brokers/certificates.ts'
import { type TestCluster, killBroker, startTestCluster, stopBroker } from '../../support/brokers/cluster.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { type Load, startLoad } from '../../support/clients/load.ts'
import { readAll } from '../../support/clients/reader.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const authority = new CertificateAuthority()
const keyStoreOf = (id: number): string => join(authority.folder, `node-${id}.pem`)
const topic = 'replicated'

/** The settings that a broker will have after its next start. */
let settings: Readonly<Record<string, string>> = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS'
}

let cluster: TestCluster
let kafka: Kafka
let load: Load | undefined
beforeAll(async () => {
  for (const id of [1, 2, 3]) copyFileSync(authority.issue('/CN=node').file, keyStoreOf(id))
  cluster = await startTestCluster({
    settings: ({ id }) => ({
      ...settings,
      'listener.name.controller.ssl.keystore.location': keyStoreOf(id),
      'ssl.truststore.location': authority.file
    })
  })
  kafka = kafkaClient(cluster.bootstrap)
  await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic, numPartitions: 6, replicationFactor: 3 }] }))
  load = startLoad(kafka, cluster.layout, topic)
}, 90_000)
afterAll(async () => {
  await load?.stop()
  await cluster?.dispose()
  authority.remove()
}, 90_000)

const linesOf = (broker: number): string[] =>
  cluster.output.filter((line) => line.broker === broker).map(({ line }) => line)

async function startAgain(id: number): Promise<void> {
  await cluster.start(id)
  await cluster.ready(60_000)
  const inSync = (): Promise<boolean> =>
    withAdmin(kafka, async (admin) => (await inSyncReplicas(admin, topic)).every((isr) => isr.length === 3))
  await until('all replicas are in sync', () => inSync().catch(() => false), 60_000)
}

async function restartAll(): Promise<void> {
  for (const { id } of cluster.layout.brokers) {
    await stopBroker(cluster, id)
    await startAgain(id)
  }
}

const doctor = async (): Promise<string> => {
  const command = join(repository, 'node_modules/.bin/gregor')
  return (await run(command, ['doctor', '-b', cluster.bootstrap], { timeoutMs: 30_000 })).stdout
}

describe('a cluster under load', () => {
  test('gregor.nodes.allow.plaintext: nodes switch to TLS one at a time', async () => {
    expect(await doctor()).toMatch(/security: .* brokers 1, 2, 3 in plaintext/)
    settings = {
      ...settings,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SSL',
      'gregor.nodes.allow.plaintext': 'true'
    }
    await restartAll()
    settings = { ...settings, 'gregor.nodes.allow.plaintext': 'false' }
    await restartAll()
    const report = await doctor()
    expect(report).toMatch(/ok +certificates: 3 certificates/)
    expect(report).not.toMatch(/in plaintext/)
  }, 240_000)

  test('logs the peers that it rejects on the inter-node port', async () => {
    const alice = readFileSync(authority.issue('/CN=alice').file)
    const port = cluster.layout.brokers[0]!.rpcPort
    const options = { port, host: '127.0.0.1', ca: readFileSync(authority.file), key: alice, cert: alice }
    const socket = connect({ ...options, ALPNProtocols: ['h2'] })
    await new Promise((resolve) =>
      socket
        .on('error', () => {})
        .once('close', resolve)
        .resume()
    )
    const refusal = /User:CN=alice, which is not a node of this cluster/
    await until('broker 1 tells it', () => linesOf(1).some((line) => refusal.test(line)))
  })

  test('loses no records when the nodes are given new certificates and killed, one at a time', async () => {
    for (const { id } of cluster.layout.brokers) {
      copyFileSync(authority.issue('/CN=node').file, keyStoreOf(id))
      const renewed = /new connections use the new certificate/
      await until(`broker ${id} has its new certificate`, () => linesOf(id).some((line) => renewed.test(line)))
      const written = load!.acknowledged.size
      await killBroker(cluster, id)
      await until('writes continue', () => load!.acknowledged.size > written + 100)
      await startAgain(id)
    }
    await load!.stop()
    expect(load!.failures).toEqual([])
    const values = (await readAll(cluster.layout, topic, { partitions: 6 })).map(({ value }) => value!)
    expect(values.toSorted()).toEqual([...load!.acknowledged.keys()].toSorted())
  }, 240_000)
})
