// Tests the procedures that restart brokers, usually with a different config or version.
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { once } from 'node:events'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, describe, expect } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { CertificateAuthority } from '../support/brokers/certificates.ts'
import { activeController } from '../support/brokers/cluster.ts'
import { down } from '../support/brokers/health-watch.ts'
import { previousRelease, releaseCommand } from '../support/brokers/releases.ts'
import { freePorts, freePortsOfHost } from '../support/brokers/ports.ts'
import { run } from '../support/run.ts'
import { retry } from './support/client.ts'
import { proceduresOn } from './support/procedure.ts'
import { gregorCommand, type Site } from './support/site.ts'

/** Returns the voters, with the active controller last. */
async function restartOrder(site: Site): Promise<number[]> {
  const controller = await retry('finding the active controller', () => activeController(site.cluster.layout))
  return [...[1, 2, 3].filter((id) => id !== controller), controller]
}

describe('one version', () => {
  const procedure = proceduresOn()
  const authority = new CertificateAuthority()
  afterAll(() => authority.remove())

  procedure(
    ['configure-a-broker', 'restart-and-upgrade', 'read-from-the-nearest-replica', 'memory-high.md', 'replica-lag.md'],
    'a rolling restart under load applies new limits and picks up rack ids from a config provider',
    async ({ site, orders, createTopic }) => {
      const hostFile = join(site.cluster.layout.folder, 'host.properties')
      writeFileSync(hostFile, 'rack1=zone-1\nrack2=zone-2\nrack3=zone-3\n')
      for (const id of [1, 2, 3]) {
        site.edit(id, {
          'config.providers': 'file',
          'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
          'broker.rack': `\${file:${hostFile}:rack${id}}`,
          'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
          'gregor.memory.max.bytes': '402653184',
          'max.connections': '1000',
          'replica.fetch.response.max.bytes': '20971520'
        })
      }
      await orders.underLoad(async () => site.restart(...(await restartOrder(site))))
      const checked = await run(process.execPath, [gregorCommand, 'server', '--check', site.broker(1).propertiesFile])
      expect(checked.code).toBe(0)
      const logger = '--entity-type broker-loggers --entity-name 1'
      await site.kafka('kafka-configs', `${logger} --alter --add-config gregor.replication=DEBUG`)
      expect(await site.kafka('kafka-configs', `${logger} --describe`)).toContain('gregor.replication=DEBUG')
      await site.kafka('kafka-configs', `${logger} --alter --delete-config gregor.replication`)

      await createTopic('nearby', [1, 2, 3])
      const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }]
      const topics = [{ topic: 'nearby', topicId: ZERO_TOPIC_ID, partitions }]
      await site.client.atLeader('nearby', 0, async (connection) => {
        const request = { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, rackId: 'zone-3', topics }
        const { responses } = await connection.request(FetchApi, 12, request)
        expect(responses[0]!.partitions[0]!.preferredReadReplica).toBe(3)
      })
    }
  )

  procedure(
    ['check-cluster-health', 'broker-down.md', 'under-replicated.md'],
    'the commands identify a dead broker, which is then restarted',
    async ({ site, createTopic, killAfterwards }) => {
      const topic = await createTopic('watched', [2, 1, 3])
      await site.killAndDiagnose(2)
      await site.untilReported('doctor', /[Bb]roker 2/)
      expect((await site.tryGregor('doctor')).code).toBe(1)
      await site.untilReported('why watched-0', /[Bb]roker 2/)
      for (const command of ['brokers', 'quorum', 'balance', 'topics list']) await site.gregor(command)
      await topic.underLoad(() => site.start(2))
      killAfterwards(3)
    }
  )

  procedure(
    ['no-active-controller.md'],
    'the quorum recovers when two stopped voters are started one after the other',
    async ({ site }) => {
      await site.killAndDiagnose(1, 2)
      await site.untilReported('doctor', /controller/)
      await site.start(1)
      await retry('changing a config', () => site.gregor('configs set topic orders segment.ms=604800001'))
      await site.start(2)
    }
  )

  procedure(
    ['several-active-controllers.md', 'broker-fenced.md'],
    'a frozen controller is replaced and then restarted',
    async ({ site, orders, killAfterwards }) => {
      const [other, , frozen] = (await restartOrder(site)) as [number, number, number]
      site.cluster.process(frozen).signal('SIGSTOP')
      await site.health.expectNamed(down(frozen))
      const layout = { ...site.cluster.layout, brokers: site.cluster.layout.brokers.filter(({ id }) => id !== frozen) }
      await retry('electing another controller', () => activeController(layout))
      await site.kill(frozen)
      await orders.underLoad(() => site.start(frozen))
      killAfterwards(other)
    }
  )

  procedure(
    ['preferred-leaders.md', 'event-loop-busy.md', 'isr-flapping.md'],
    'a preferred election moves leaders back when automatic rebalancing is off',
    async ({ site, createTopic }) => {
      for (const id of [1, 2, 3]) site.edit(id, { 'auto.leader.rebalance.enable': 'false' })
      await site.restart(...(await restartOrder(site)))
      await createTopic('preferred', [1, 2, 3])
      await site.restart(1)
      await site.untilLeads(2, ['preferred'])
      await site.kafka('kafka-leader-election', '--election-type preferred --all-topic-partitions')
      await site.untilLeads(1, ['preferred'])
    }
  )

  procedure(['certificate-expires.md'], 'a new certificate is used without a restart', async (stage) => {
    const { site, killAfterwards } = stage
    const [port] = (await freePorts(1)) as [number]
    const { kafkaPort, rpcPort } = site.broker(1)
    const store = authority.issue('/CN=expiring', { days: 3 }).file
    const clients = `PLAINTEXT://127.0.0.1:${kafkaPort},SSL://127.0.0.1:${port}`
    site.edit(1, {
      listeners: `${clients},CONTROLLER://127.0.0.1:${rpcPort}`,
      'advertised.listeners': clients,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': store
    })
    await site.stop(1)
    await site.start(1)
    await site.health.expectNamed({ conditions: ['certificate-expires'], brokers: [1], text: /certificate.*expires/ })
    copyFileSync(authority.issue('/CN=renewed', { days: 365 }).file, store)
    const isRenewed = async (): Promise<void> => {
      const socket = connect({ host: '127.0.0.1', port, ca: readFileSync(authority.file) })
      await once(socket, 'secureConnect')
      const { subject } = socket.getPeerCertificate()
      socket.destroy()
      expect(subject.CN).toBe('renewed')
    }
    await retry('loading the certificate', isRenewed, 500)
    killAfterwards(2)
  })

  procedure(
    ['use-all-cores-of-a-host', 'event-loop-busy.md', 'event-loop-delayed.md'],
    'a host runs two processes, reloads them, and scales back to one',
    async ({ site, createTopic, killAfterwards }) => {
      const { cluster } = site
      const [kafka, rpc] = [await freePortsOfHost(2), await freePortsOfHost(2)]
      site.edit(4, {
        'process.roles': 'broker',
        'gregor.processes': '2',
        listeners: `PLAINTEXT://127.0.0.1:${kafka},CONTROLLER://127.0.0.1:${rpc}`,
        'advertised.listeners': `PLAINTEXT://127.0.0.1:${kafka}`
      })
      await site.start(4)
      const topic = await createTopic('spread', [5, 1, 2])
      const starts = () => cluster.output.filter(({ broker, line }) => broker === 4 && line.includes('serving clients'))
      await topic.underLoad(async () => {
        cluster.process(4).signal('SIGHUP')
        await retry('reloading', async () => expect(starts()).toHaveLength(4))
        await site.untilHealthy()
        await site.gregor('brokers drain 5')
        site.edit(4, { 'gregor.processes': '1' })
        await site.stop(4)
        await site.start(4)
        await site.gregor('brokers remove 5')
      })
      killAfterwards(1)
    }
  )
})

describe('two versions', () => {
  const commands = new Map<number, string>()
  let released: string
  const procedure = proceduresOn(async () => {
    released = await releaseCommand(previousRelease)
    for (const id of [1, 2, 3]) commands.set(id, released)
    return { commandOf: (id) => commands.get(id) }
  })

  async function install(site: Site, command: string): Promise<void> {
    for (const id of await restartOrder(site)) {
      commands.set(id, command)
      await site.restart(id)
    }
  }

  procedure(['restart-and-upgrade'], 'a cluster is upgraded under load', ({ site, orders }) =>
    orders.underLoad(() => install(site, gregorCommand))
  )

  procedure(['restart-and-upgrade'], 'the cluster is downgraded under load', async ({ site, orders }) => {
    await site.start(4)
    await site.untilHealthy()
    await site.move(['orders'], [4, 1, 2])
    await site.gregor('brokers drain 4')
    await site.stop(4)
    await site.gregor('brokers remove 4')
    expect(await site.kafka('kafka-features', 'describe')).toMatch(/gregor\.version.*FinalizedVersionLevel: 2/)
    await orders.underLoad(() => install(site, released))
  })
})
