// Uses the config files of a Kafka 4 distribution. The test changes only the settings that must differ between nodes on
// the same host.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { freePorts, freePortWithPeerPort } from '../../support/brokers/ports.ts'
import { type Program, startProgram } from '../../support/program.ts'
import { run, runOk, type RunResult } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const gregor = join(repository, 'node_modules/.bin/gregor')

/** The settings shared by `controller.properties`, `broker.properties` and `server.properties`. */
const common = `num.network.threads=3
num.io.threads=8
socket.send.buffer.bytes=102400
socket.receive.buffer.bytes=102400
socket.request.max.bytes=104857600
num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
log.retention.hours=168
log.segment.bytes=1073741824
log.retention.check.interval.ms=300000
`

const controllerFile = `process.roles=controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=CONTROLLER://:9093
advertised.listeners=CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
log.dirs=/tmp/kraft-controller-logs
num.recovery.threads.per.data.dir=1
${common}`

const brokerFile = `process.roles=broker
node.id=2
controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://localhost:9092
inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:9092
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
log.dirs=/tmp/kraft-broker-logs
num.recovery.threads.per.data.dir=2
${common}`

const serverFile = `process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
log.dirs=/tmp/kraft-combined-logs
num.recovery.threads.per.data.dir=2
${common}`

let directory: string
let nodes: Program[]
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-kafkas-files-'))
  nodes = []
})
afterEach(async () => {
  await Promise.all(nodes.map((node) => node.kill()))
  await rm(directory, { recursive: true, force: true })
})

/** Writes the config file of one node and returns its path. */
async function fileFor(id: number, text: string, ports: Readonly<Record<number, number | string>>): Promise<string> {
  const own = join(directory, String(id))
  await mkdir(own)
  const path = join(own, 'node.properties')
  const changed = text
    .replace(/^node\.id=.*$/m, `node.id=${id}`)
    .replace(/^log\.dirs=.*$/m, `log.dirs=${join(own, 'data')}`)
    .replaceAll(/(?:localhost)?:(9092|9093)\b/g, (address, port: string) =>
      address.replace(port, String(ports[Number(port)]))
    )
  await writeFile(path, changed)
  return path
}

const start = (file: string): Program => {
  const node = startProgram(gregor, ['server', file])
  nodes.push(node)
  return node
}

async function untilHealthy(bootstrap: string, brokers: number): Promise<void> {
  const isHealthy = async (): Promise<RunResult | undefined> => {
    const result = await run(gregor, ['brokers', '--bootstrap', bootstrap, '--json'])
    return result.code === 0 && result.stdout.match(/"fenced":\s*false/g)?.length === brokers ? result : undefined
  }
  await until(`${brokers} brokers are there`, isHealthy, 60_000)
}

async function passRecord(bootstrap: string, replicas: number): Promise<void> {
  const options = { environment: { GREGOR_BOOTSTRAP: bootstrap } }
  await runOk(gregor, ['topics', 'create', 'greetings', '--replication-factor', String(replicas)], options)
  await runOk(gregor, ['produce', 'greetings'], { ...options, input: 'hello\n' })
  expect((await runOk(gregor, ['consume', 'greetings'], options)).stdout).toContain('hello')
}

describe("the config files in Kafka's distribution", () => {
  test('controller.properties and broker.properties start a controller and two brokers', async () => {
    const [controller] = (await freePorts(1)) as [number]
    const clients = [await freePortWithPeerPort(), await freePortWithPeerPort()]
    const files = await Promise.all(
      clients.map((port, index) => fileFor(index + 2, brokerFile, { 9092: port, 9093: controller }))
    )
    const said = await runOk(gregor, ['server', '--check', files[0]!])
    expect(said.stdout).toMatch(new RegExp(`other nodes +localhost:${clients[0]! + 10_000}`))
    for (const file of files) start(file)
    start(await fileFor(1, controllerFile, { 9093: controller }))
    const bootstrap = `localhost:${clients[0]}`
    await untilHealthy(bootstrap, 2)
    await passRecord(bootstrap, 2)
    const warnings = nodes[0]!.lines.filter((line) => line.includes('add CONTROLLER://HOST:PORT to listeners'))
    expect(warnings).toHaveLength(1)
  }, 120_000)

  test('server.properties starts a single node', async () => {
    const [clients, controller] = (await freePorts(2)) as [number, number]
    start(await fileFor(1, serverFile, { 9092: clients, 9093: controller }))
    await untilHealthy(`localhost:${clients}`, 1)
    await passRecord(`localhost:${clients}`, 1)
  }, 60_000)

  test('three nodes that use server.properties form one cluster if all controllers are listed as bootstrap servers', async () => {
    const ports = await freePorts(6)
    const servers = ports.slice(3).map((port) => `localhost:${port}`)
    const text = serverFile.replace(/^(controller\.quorum\.bootstrap\.servers)=.*$/m, `$1=${servers.join(',')}`)
    for (const id of [1, 2, 3]) start(await fileFor(id, text, { 9092: ports[id - 1]!, 9093: ports[id + 2]! }))
    await untilHealthy(`localhost:${ports[0]}`, 3)
    await passRecord(`localhost:${ports[2]}`, 3)
  }, 120_000)
})
