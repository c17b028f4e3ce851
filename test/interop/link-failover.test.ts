// Apache Kafka gives no exact cut, so the failover has to find one in the logs.
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { failOverUnderLoad } from '../support/brokers/busy-failover.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { type Gateway, startGateway } from '../support/brokers/gateway.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { type KafkaBroker, startKafkaBroker } from '../support/java/kafka-broker.ts'

let kafka: KafkaBroker
let standby: TestCluster
let gateway: Gateway
let port: number
beforeAll(async () => {
  gateway = await startGateway()
  port = (await freePorts(1))[0]!
  const listener = { name: 'OUTSIDE', protocol: 'PLAINTEXT', port, advertisedPort: gateway.port }
  await Promise.all([
    startKafkaBroker({}, [listener]).then((broker) => (kafka = broker)),
    startTestCluster({ brokers: 1 }).then((cluster) => (standby = cluster))
  ])
}, 360_000)
afterAll(async () => {
  gateway?.close()
  await Promise.all([kafka?.dispose(), standby?.dispose()])
}, 60_000)

test.each(['first', 'second', 'third'])(
  'the %s failover from Kafka under load tears no transaction',
  async (name) => {
    gateway.switchTo(port)
    const loseSource = (): void => gateway.switchTo(undefined)
    const result = await failOverUnderLoad({ name, source: `127.0.0.1:${gateway.port}`, standby, loseSource })
    expect(result).toMatchObject({ cut: 'inferred', warnings: [] })
  },
  240_000
)
