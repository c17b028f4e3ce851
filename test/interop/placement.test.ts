// Keys must map to the same partitions as in Apache Kafka. In 0.2.0, the migration stored state in the wrong
// partitions. The current version must recover that state.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PartitionIndex, randomUuid, TopicId } from '@gregor/base'
import { partitionOfKey } from '@gregor/client'
import { partitionFor, shareKeyName } from '@gregor/coordinator'
import { afterAll, expect, test } from '@jest/globals'
import { CoordinatorClient, overSockets } from '../support/clients/coordinator-client.ts'
import { jvmOptions, kafkaVersions, kafka44Directory } from '../support/java/java.ts'
import { kafkaScript, runKafkaTool } from '../support/java/kafka-tools.ts'
import { writeProperties } from '../support/brokers/lone-node.ts'
import { MigratedWorkload } from '../support/clients/migrated-workload.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { type Program, startProgram } from '../support/program.ts'
import { hasRelease, releaseCommand } from '../support/brokers/releases.ts'
import { runOk } from '../support/run.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

let directory: string | undefined
let node: Program | undefined
afterAll(async () => {
  await node?.kill()
  if (directory !== undefined) await rm(directory, { recursive: true, force: true })
})

test.each(kafkaVersions)(
  'records, groups, transactional ids and share state map to the same partitions as in Kafka %s',
  async (version) => {
    const random = seededRandom(1)
    const letters = ['a', 'Z', '7', '-', '.', ':', ' ', '%', 'ß', 'é', 'Ж', '注', '☃', '😀', '\u0000', '\uffff']
    const randomName = (): string =>
      Array.from({ length: random.int(40) }, () => letters[random.int(letters.length)]).join('')
    // The last three strings hash to Integer.MIN_VALUE.
    const texts = [
      ...Array.from({ length: 2000 }, randomName),
      '',
      'polygenelubricants',
      'GydZG_',
      'DESIGNING WORKHOUSES'
    ]
    const keys = texts.flatMap((groupId) =>
      [50, 1 + random.int(1000)].map((count) => ({
        count,
        groupId,
        topicId: TopicId(randomUuid(random)),
        partition: PartitionIndex(random.int(2000))
      }))
    )
    const input = keys.map(
      (key) => `${key.count} ${Buffer.from(key.groupId).toString('hex')} ${key.topicId} ${key.partition}\n`
    )
    const home = version === '4.3' ? [] : [`KAFKA_HOME=${kafka44Directory}`]
    const program = join(repository, 'test/interop/java/Placement.java')
    const { stdout } = await runOk('env', [...home, kafkaScript, 'run', ...jvmOptions, program], {
      input: input.join(''),
      timeoutMs: 170_000
    })
    const ours = keys.map((key) => {
      const { count, groupId } = key
      const coordinator = partitionFor(groupId, count, 'kafka')
      const share = partitionFor(shareKeyName(key), count, 'kafka')
      return `${partitionOfKey(Buffer.from(groupId), count)} ${coordinator} ${coordinator} ${share}`
    })
    expect(ours).toEqual(stdout.trim().split('\n'))
  }
)

const upgrading = hasRelease('0.2.0') ? test : test.skip

upgrading(
  'a cluster that was migrated by 0.2.0 recovers its offsets, transactions and share groups',
  async () => {
    directory = await mkdtemp(join(tmpdir(), 'gregor-placement-'))
    const [port, controllerPort] = (await freePorts(2)) as [number, number]
    const file = await writeProperties(directory, {
      'process.roles': 'broker,controller',
      'node.id': '1',
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'log.dirs': join(directory, 'data'),
      'admin.port': '-1',
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      'initial.broker.registration.timeout.ms': '300000'
    })
    const stop = async (): Promise<void> => {
      node!.signal('SIGTERM')
      await node!.ended
    }
    const old = await releaseCommand('0.2.0')
    const start = (command: string): Program => (node = startProgram(process.execPath, [command, 'server', file]))
    const workload = new MigratedWorkload(new CoordinatorClient(overSockets([port]), 'events'), 10)

    await runKafkaTool('kafka.tools.StorageTool', ['format', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c', file])
    node = startProgram(kafkaScript, ['run', ...jvmOptions, 'kafka.Kafka', file])
    await workload.runInKafka()
    await stop()

    await runOk(process.execPath, [old, 'migrate', '--from', file], { timeoutMs: 120_000 })
    start(old)
    expect(await workload.countLostGroups()).toBeGreaterThan(10)
    await workload.runBeforeUpgrade()
    await stop()

    // The state must be recovered before the first response to a client.
    const { lines, errors } = start(join(repository, 'bin/gregor.cjs'))
    await workload.checkGroups()
    await workload.runAfterUpgrade()
    await workload.checkAll()
    await until('the copies are deleted', () => workload.hasNoDuplicates(), 120_000)
    expect([...lines, ...errors].join('\n')).toContain('Recovered state that an earlier migration')
  },
  900_000
)
