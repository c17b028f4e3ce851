import { join } from 'node:path'
import { ErrorCode } from '@gregor/protocol'
import { StreamsGroupHeartbeatApi, type Subtopology } from '@gregor/protocol/messages/streams-group-heartbeat'
import { StreamsGroupTopologyDescriptionUpdateApi } from '@gregor/protocol/messages/streams-group-topology-description-update'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { callOperation } from '../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { cellsOf, follow, sees } from './support/find.ts'
import { hostileName, hostileNameShown, Orders } from './support/orders.ts'

const browser = useBrowser()
let cluster: TestCluster
let orders: Orders

const internal = (name: string) => ({ name, partitions: 0, replicationFactor: 0, topicConfigs: [] })
const subtopology = (subtopologyId: string, topics: Partial<Subtopology>): Subtopology => ({
  subtopologyId,
  sourceTopics: [],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
  ...topics
})
const noTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
const member = { memberId: 'thread-1', endpointInformationEpoch: 0 }

/** Joins a group, and sends heartbeats until the group is in the given state. */
async function runUntil(state: string, groupId: string, subtopologies: Subtopology[]): Promise<void> {
  const coordinator = await orders.coordinator(groupId)
  const joining = {
    ...noTasks,
    processId: 'process-1',
    rebalanceTimeoutMs: 600_000,
    topology: { epoch: 0, subtopologies }
  }
  let memberEpoch = 0
  await until(`${groupId} is ${state}`, async () => {
    const request = { ...member, groupId, memberEpoch, ...(memberEpoch === 0 && joining) }
    const response = await coordinator.request(StreamsGroupHeartbeatApi, 1, request)
    if (response.errorCode === ErrorCode.NONE) memberEpoch = response.memberEpoch
    return memberEpoch > 0 && (await describe(groupId)).state === state
  })
}

const call = async (name: string, input = {}) => (await callOperation(cluster, name, input)).json
const describe = async (group: string) => (await call('groups describe', { group })) as { state: string }

beforeAll(async () => {
  const settings = {
    'offsets.topic.num.partitions': '1',
    'group.streams.initial.rebalance.delay.ms': '0',
    'group.streams.assignment.interval.ms': '0',
    'group.streams.session.timeout.ms': '600000',
    'group.streams.max.session.timeout.ms': '600000'
  }
  cluster = await startTestCluster({ brokers: 1, settings })
  orders = await Orders.create(cluster)
  await orders.commit('shop', [4, 8])
  await runUntil('Stable', 'shop', [
    subtopology('0', { sourceTopics: ['orders'], repartitionSinkTopics: ['shop-keys-repartition'] }),
    subtopology('1', {
      repartitionSourceTopics: [internal('shop-keys-repartition')],
      stateChangelogTopics: [internal('shop-counts-changelog')]
    })
  ])
  await runUntil('NotReady', 'typo', [subtopology('0', { sourceTopics: ['odrers'] })])
})
afterAll(() => cluster.dispose())

test('the admin API and the command line show the lag and the tasks of a streams group', async () => {
  expect(await call('groups list')).toMatchObject({
    groups: [
      { id: 'shop', type: 'streams', lag: 8 },
      { id: 'typo', state: 'NotReady' }
    ]
  })
  const assignment = ['orders', 'shop-keys-repartition'].map((topic) => ({ topic, partitions: [0, 1] }))
  expect(await describe('shop')).toMatchObject({ type: 'streams', totalLag: 8, members: [{ assignment }] })
  const args = ['groups', 'describe', 'shop', '--bootstrap', `127.0.0.1:${cluster.layout.brokers[0]!.kafkaPort}`]
  const { stdout } = await runOk(join(repository, 'node_modules/.bin/gregor'), args)
  expect(stdout).toMatch(/^0_0 +6 +thread-1 /m)
  expect(stdout).toContain('2 stateful tasks without a standby')
})

test('doctor reports a group that is not ready and a group that has no standbys', async () => {
  const { findings } = (await call('doctor')) as { findings: { id: string; what: string }[] }
  expect(findings.filter(({ id }) => id.startsWith('streams-'))).toMatchObject([
    { what: 'streams group typo is not ready: source topics are missing (odrers)' },
    { id: 'streams-without-standbys shop' }
  ])
})

test('the console draws the topology, and adds the processors once a member has described them', async () => {
  const page = await browser.open(consoleUrl(cluster, '/groups/shop'))
  expect(await cellsOf(page, '0_1')).toEqual(['0_1', 'raw', '2', expect.stringMatching(/^2 h/)])
  await sees(page, /^Processors and output topics are shown/)

  const node = { nodeType: 2, sourceTopics: [], sinkTopic: null, stores: [], successors: [] }
  const nodes = [
    { ...node, name: 'read', nodeType: 1, sourceTopics: ['orders'], successors: [hostileName] },
    { ...node, name: hostileName, nodeType: 3, sinkTopic: 'keys-repartition' }
  ]
  const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes }], globalStores: [] }
  const update = { ...member, groupId: 'shop', topologyEpoch: 0, topologyDescription }
  const coordinator = await orders.coordinator('shop')
  expect(await coordinator.request(StreamsGroupTopologyDescriptionUpdateApi, 0, update)).toMatchObject({ errorCode: 0 })
  await goTo(page, '/groups/typo')
  await sees(page, 'Streams group typo is not ready.')
  await follow(page, 'Groups')
  await follow(page, 'shop')
  const graph = page.getByRole('group', { name: 'Subtopology 0' })
  await graph.getByRole('link', { name: /shop-keys-repartition/ }).waitFor()
  expect(await graph.textContent()).toMatch(hostileNameShown)
  await checkPage(page, 'streams-group')
})

test('changing the offsets of a streams group or deleting the group works only after its members have left', async () => {
  const group = 'shop'
  const changes = [
    ['groups reset-offsets', { group, target: { kind: 'earliest' }, execute: true }],
    ['groups delete-offsets', { group, topics: ['orders:1'] }],
    ['groups delete', { group }]
  ] as const
  for (const [name, input] of changes) expect((await callOperation(cluster, name, input)).status).toBe(409)
  await (
    await orders.coordinator(group)
  ).request(StreamsGroupHeartbeatApi, 1, { ...member, groupId: group, memberEpoch: -1 })
  await call(...changes[0])
  await call(...changes[1])
  expect(await orders.offsets(group)).toEqual([0, -1])
  expect(await describe(group)).toMatchObject({ state: 'Empty', type: 'streams' })
  await call(...changes[2])
  expect(await call('groups list')).toMatchObject({ groups: [{ id: 'typo' }] })
})
