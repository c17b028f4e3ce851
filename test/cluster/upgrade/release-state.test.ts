// Coordinator state, schemas and users must survive an upgrade from each release. The tests use default settings.
import { pbkdf2Sync } from 'node:crypto'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { afterEach, expect, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { authorizer } from '../../../packages/broker/kafka-api/test/support/acls.ts'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { CoordinatorClient, overSockets, type Producer } from '../../support/clients/coordinator-client.ts'
import { http, urlOf } from '../../support/clients/http.ts'
import { withAdmin } from '../../support/clients/kafka.ts'
import { hasRelease, type Release, releaseCommand } from '../../support/brokers/releases.ts'

const names = (kind: string, count: number): string[] =>
  Array.from({ length: count }, (_, n) => `${n * 7919}-${['orders', 'Größe', '注文', '😀'][n % 4]}-${kind}`)
const groups = names('readers', 300)
const transactionalIds = names('payer', 100)
const shareGroups = names('workers', 100)

let cluster: TestCluster | undefined
let command: string | undefined
let settings: Readonly<Record<string, string>>
afterEach(async () => {
  await cluster?.dispose()
  cluster = undefined
}, 60_000)

async function startRelease(release: Release, more: typeof settings = {}): Promise<CoordinatorClient> {
  command = await releaseCommand(release)
  settings = more
  cluster = await startTestCluster({ brokers: 1, settings: () => settings, commandOf: () => command })
  const client = new CoordinatorClient(overSockets([cluster.layout.brokers[0]!.kafkaPort]), 'events')
  await client.createTopic(2)
  return client
}

async function restartAsThisVersion(): Promise<void> {
  await killBroker(cluster!, 1)
  command = undefined
  await cluster!.start(1)
  await cluster!.ready(60_000)
}

/** Returns the producers. Each of them has an open transaction. */
async function useCoordinators(client: CoordinatorClient): Promise<Producer[]> {
  for (const [index, group] of groups.entries()) await client.commit(group, { 0: index, 1: 2 * index })
  const producers: Producer[] = []
  for (const [index, id] of transactionalIds.entries()) {
    const producer = await client.startProducer(id)
    await client.send(producer, id)
    await client.sendOffsets(producer, groups[index]!, { 0: 1000 })
    producers.push(producer)
  }
  return producers
}

/** Commits half of the transactions and aborts the other half. */
async function checkCoordinators(client: CoordinatorClient, producers: readonly Producer[]): Promise<void> {
  const commits = (index: number): boolean => index < producers.length && index % 2 === 0
  for (const [index, producer] of producers.entries()) {
    await client.endTransaction(producer, commits(index) ? 'commit' : 'abort')
  }
  for (const [index, group] of groups.entries()) {
    expect([group, await client.offsetsOf(group)]).toEqual([group, { 0: commits(index) ? 1000 : index, 1: 2 * index }])
  }
  expect(await client.committedValues()).toEqual(transactionalIds.filter((_, index) => commits(index)))
  expect(await client.listTransactionalIds()).toEqual(transactionalIds.toSorted())
}

/** Creates the user alice, who is allowed to describe one topic. */
async function createAlice(client: CoordinatorClient): Promise<void> {
  const salt = Buffer.from('the salt of alice')
  const saltedPassword = pbkdf2Sync('secret', salt, 4096, 32, 'sha256')
  const upsertions = [{ name: 'alice', mechanism: 1, iterations: 4096, salt, saltedPassword }]
  await client.request({ broker: 1 }, AlterUserScramCredentialsApi, 0, { deletions: [], upsertions })
  const { AclResourceTypes, ResourcePatternTypes, AclOperationTypes, AclPermissionTypes } = kafkajs
  const acl = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: client.topic,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:alice',
    host: '*',
    operation: AclOperationTypes.DESCRIBE,
    permissionType: AclPermissionTypes.ALLOW
  }
  await client.request({ broker: 1 }, CreateAclsApi, 3, { creations: [acl] })
}

const from = (release: Release) => (hasRelease(release) ? test : test.skip)

from('0.1.0')(
  'offsets and open transactions of 0.1.0 survive the upgrade, and share groups can then be enabled',
  async () => {
    const client = await startRelease('0.1.0')
    const producers = await useCoordinators(client)
    await restartAsThisVersion()
    await checkCoordinators(client, producers)
    expect(await client.listGroups()).toEqual(groups.toSorted())

    await expect(client.setShareOffsets('workers', { 0: 3, 1: 4 })).rejects.toThrow('UNSUPPORTED_VERSION')
    const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 2, upgradeType: 1 }]
    await client.request({ broker: 1 }, UpdateFeaturesApi, 1, { featureUpdates, timeoutMs: 30_000 })
    await client.setShareOffsets('workers', { 0: 3, 1: 4 })
    expect(await client.shareOffsetsOf('workers')).toEqual({ 0: 3, 1: 4 })
  },
  400_000
)

from('0.2.0').each(['0.2.0', '0.3.0'] as const)(
  'offsets, open transactions, share groups, schemas, users and ACLs of %s survive the upgrade',
  async (release) => {
    const client = await startRelease(release, {
      'authorizer.class.name': authorizer,
      'super.users': 'User:ANONYMOUS'
    })
    const producers = await useCoordinators(client)
    for (const [index, group] of shareGroups.entries()) await client.setShareOffsets(group, { 0: index, 1: index + 1 })
    const versions = `${urlOf(cluster!)}/subjects/events-value/versions`
    expect((await http(versions, { json: { schema: '"string"' } })).json).toMatchObject({ id: 1 })
    await createAlice(client)

    await restartAsThisVersion()
    await checkCoordinators(client, producers)
    for (const [index, group] of shareGroups.entries()) {
      expect([group, await client.shareOffsetsOf(group)]).toEqual([group, { 0: index, 1: index + 1 }])
    }
    expect(await client.listGroups()).toEqual([...groups, ...shareGroups].sort())
    expect((await http(`${versions}/1`)).json).toMatchObject({ id: 1, schema: '"string"' })

    settings = {
      ...settings,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256'
    }
    await restartAsThisVersion()
    const alice = new kafkajs.Kafka({
      brokers: [cluster!.bootstrap],
      sasl: { mechanism: 'scram-sha-256', username: 'alice', password: 'secret' },
      connectionTimeout: 30_000,
      logLevel: kafkajs.logLevel.NOTHING
    })
    expect(await withAdmin(alice, (admin) => admin.listTopics())).toEqual([client.topic])
  },
  400_000
)
