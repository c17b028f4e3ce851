import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { KafkaVersion } from './java.ts'
import { kafkaCommand } from './kafka-tools.ts'
import { writeProperties } from '../brokers/lone-node.ts'
import { freePorts } from '../brokers/ports.ts'
import { startProgram } from '../program.ts'
import { rawClient } from '../clients/raw-client.ts'
import { runOk } from '../run.ts'
import { until } from '../until.ts'

/** An Apache Kafka broker, for comparison with Gregor. */
export interface KafkaBroker {
  readonly port: number
  readonly logDirectory: string
  readonly propertiesFile: string
  /** Shuts the broker down cleanly, and keeps its directory. */
  stop(): Promise<void>
  /** Kills the broker and removes its directory. */
  dispose(): Promise<void>
}

interface ExtraListener {
  readonly name: string
  readonly protocol: string
  readonly port: number
  readonly advertisedPort: number
}

/** Starts a single-node Kafka cluster. `settings` determines the security protocol of the listener named PLAINTEXT. */
export async function startKafkaBroker(
  settings: Readonly<Record<string, string>>,
  extra: readonly ExtraListener[] = [],
  version: KafkaVersion = '4.3'
): Promise<KafkaBroker> {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-kafka-'))
  const [port, controllerPort] = (await freePorts(2)) as [number, number]
  const logDirectory = join(directory, 'data')
  const own = [`PLAINTEXT://127.0.0.1:${port}`, `CONTROLLER://127.0.0.1:${controllerPort}`]
  const listeners = (key: 'port' | 'advertisedPort'): string =>
    [...own, ...extra.map((listener) => `${listener.name}://127.0.0.1:${listener[key]}`)].join(',')
  const protocols = [
    'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    ...extra.map(({ name, protocol }) => `${name}:${protocol}`)
  ]
  const properties = await writeProperties(directory, {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
    listeners: listeners('port'),
    'advertised.listeners': listeners('advertisedPort'),
    'listener.security.protocol.map': protocols.join(','),
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'log.dirs': logDirectory,
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    ...settings
  })
  const format = ['kafka.tools.StorageTool', 'format', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c', properties]
  await runOk(...kafkaCommand(version, format))
  const program = startProgram(...kafkaCommand(version, ['kafka.Kafka', properties]))
  const dispose = async () => {
    await program.kill()
    await rm(directory, { recursive: true, force: true })
  }
  const stop = async () => {
    program.signal('SIGTERM')
    await program.ended
  }
  const connects = () =>
    rawClient(port).then(
      (client) => {
        client.close()
        return true
      },
      () => false
    )
  const decided = async () => !program.running || (await connects())
  await until('Kafka serves or has ended', decided, 120_000).catch(() => false)
  if (program.running && (await connects())) return { port, logDirectory, propertiesFile: properties, stop, dispose }
  await dispose()
  throw new Error(`Kafka did not start:\n${[...program.lines, ...program.errors].slice(-40).join('\n')}`)
}
