import { describe, expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { finalizedLevel, finish, gregorVersion, planLeaders, planMoves, supportedFeatures } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { alterPartitionReassignments } from '../../src/core/admin/alter-partition-reassignments.ts'
import { createTopics } from '../../src/core/admin/create-topics.ts'
import { updateFeatures } from '../../src/core/admin/update-features.ts'
import { balanceCluster } from '../../src/core/balance/balance-cluster.ts'
import { topicRules } from '../../src/core/topic-rules.ts'
import { CoreHarness } from '../support/core-harness.ts'

const racks = ['a/1', 'a/2', 'b/1', 'b/2', 'c/1', 'c/2']
const twoSites = { 'min.insync.replicas': '2', 'min.insync.racks': '2' }
const olderFeatures = supportedFeatures.replace(/gregor\.version=1-\d+/, 'gregor.version=1-3')

/** The brokers have the ids 1, 2 and so on. Their sessions do not expire during a test. */
function start(file: Readonly<Record<string, string>> = {}, ofBrokers: readonly string[] = racks): CoreHarness {
  const harness = new CoreHarness({ 'broker.session.timeout.ms': '100000000', ...file })
  for (const [index, rack] of ofBrokers.entries()) join(harness, index + 1, rack)
  return harness
}

function join(harness: CoreHarness, id: number, rack: string, features = supportedFeatures): void {
  harness.register(id, { rack, features })
  harness.beat(id)
}

/** Sets a config of a topic, or the cluster-wide default if `topic` is empty. Returns the error message. */
function set(harness: CoreHarness, topic: string, name: string, value: string, resourceType?: number) {
  const type = resourceType ?? (topic === '' ? ConfigResourceType.broker : ConfigResourceType.topic)
  const resources = [{ resourceType: type, resourceName: topic, configs: [{ name, value, configOperation: 0 }] }]
  return harness.ask(incrementalAlterConfigs({ resources, validateOnly: false })).responses[0]!.errorMessage
}

function topicOf(name: string, replicationFactor: number, configs: Readonly<Record<string, string>>) {
  const pairs = Object.entries(configs).map(([key, value]) => ({ name: key, value }))
  return { name, numPartitions: 12, replicationFactor, assignments: [], configs: pairs }
}

function create(harness: CoreHarness, ...topics: ReturnType<typeof topicOf>[]) {
  return harness.ask(createTopics({ topics, timeoutMs: 0, validateOnly: false })).topics[0]!.errorMessage
}

function reassign(harness: CoreHarness, replicas: number[]) {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }]
  const request = { topics, timeoutMs: 0, allowReplicationFactorChange: true }
  return harness.ask(alterPartitionReassignments(request, { byHand: false })).responses[0]!.partitions[0]!.errorMessage
}

const sitesOf = (ids: readonly number[]): string => ids.map((id) => racks[id - 1]![0]).join('')
const placement = (harness: CoreHarness, topic: string): string[] =>
  harness.image.topicByName(topic)!.partitions.map(({ replicas }) => sitesOf(replicas))

function clusterOf({ core: { state }, nowMs }: CoreHarness) {
  return balanceCluster(state, { loads: state.loads, nowMs, replaceAfterMs: 1000, activeSinceMs: 0, wallMs: 1e15 })
}

describe('min.insync.racks', () => {
  /** The ISR has shrunk to the brokers in site "a", which still satisfies min.insync.replicas. */
  function inOneSite(): CoreHarness {
    const harness = start()
    harness.createTopic('t', [[1, 2, 3]], twoSites)
    harness.wishIsr('t', [1, 2])
    return harness
  }

  test('min.insync.racks: the last ISR member from a second site stays eligible, and is elected if the first site is lost', () => {
    const harness = inOneSite()
    expect(harness.state('t')).toBe('leader 1 epoch 0 isr 1,2 elr 3')
    harness.fence(1)
    harness.fence(2)
    expect(harness.state('t')).toBe('leader 3 epoch 2 isr 3 elr 1,2')
  })

  test.each<[string, (harness: CoreHarness) => void]>([
    ['the minimum is lowered', (harness) => set(harness, 't', 'min.insync.racks', '1')],
    [
      'the minimum is lowered and raised again',
      (harness) => ['1', '2'].map((value) => set(harness, 't', 'min.insync.racks', value))
    ],
    [
      "the replica's broker moves into the leader's site",
      (harness) => {
        harness.fence(3)
        join(harness, 3, 'a/3')
      }
    ]
  ])('an eligible replica is not elected after %s, because it has missed records', (_, change) => {
    for (const waitMs of [0, 250]) {
      const harness = inOneSite()
      change(harness)
      harness.pass(waitMs)
      if (waitMs > 0) expect(harness.partition('t').elr).toEqual([])
      harness.fence(1)
      harness.fence(2)
      expect(harness.partition('t').leader).toBe(-1)
    }
  })

  test('lowering min.insync.replicas also removes former ISR members from the ELR', () => {
    const harness = start()
    harness.createTopic('t', [[1, 3]], { 'min.insync.replicas': '2' })
    harness.wishIsr('t', [1])
    set(harness, 't', 'min.insync.replicas', '1')
    harness.fence(1)
    expect(harness.state('t')).toBe('leader -1 epoch 1 isr  elr 1')
  })

  test('is rejected if it would have no effect', () => {
    const harness = start()
    harness.createTopic('t', [
      [1, 3],
      [1, 2]
    ])
    expect(set(harness, 't', 'min.insync.racks', '2')).toBe(
      'min.insync.racks is 2, but the replicas of t-1 are in only 1 site (a). Assign replicas in more sites, or lower min.insync.racks'
    )
    expect(create(harness, topicOf('u', 1, twoSites))).toContain('Raise the replication factor')
    expect(set(harness, '', 'min.insync.racks', '4')).toContain('the brokers are in only 3 sites (a, b, c)')
    expect(set(harness, '1', 'min.insync.racks', '2', ConfigResourceType.broker)).toContain('the same on all brokers')
    expect(finalizedLevel(harness.image, gregorVersion)).toBe(1)
  })

  test('requires gregor.version 4, and then prevents a downgrade', () => {
    const harness = start()
    join(harness, 7, 'c/1', olderFeatures)
    expect(create(harness, topicOf('t', 3, twoSites))).toContain('Broker 7 runs a version that cannot')
    expect(set(harness, '', 'gregor.leader.racks', 'a')).toContain('Broker 7 runs a version that cannot')
    expect(create(harness, topicOf('plain', 3, { 'min.insync.racks': '1' }))).toBeNull()
    harness.fence(7)
    join(harness, 7, 'c/1')
    expect(create(harness, topicOf('t', 3, twoSites))).toBeNull()
    const featureUpdates = [{ feature: 'gregor.version', maxVersionLevel: 3, upgradeType: 2, allowDowngrade: false }]
    const { errorMessage } = harness.ask((state) =>
      updateFeatures(state, { featureUpdates, timeoutMs: 0, validateOnly: false })
    )
    expect(errorMessage).toContain('Topic t sets min.insync.racks, which the target version would ignore')
  })

  test('creating a tiered topic later in the same request does not lower gregor.version', () => {
    const harness = start({ 'remote.log.storage.system.enable': 'true', 'gregor.tier.bucket': 'b' })
    create(harness, topicOf('t', 3, twoSites), topicOf('u', 3, { 'remote.storage.enable': 'true' }))
    expect(harness.image.topicByName('u')).toBeDefined()
    expect(finalizedLevel(harness.image, gregorVersion)).toBe(4)
  })

  test("the value in the controller's config file applies to every node, once all nodes support it", () => {
    const harness = start({ 'min.insync.racks': '2' })
    const onOtherNode = (): number =>
      topicRules(harness.image, start().core.state.config)('__consumer_offsets').minSites
    join(harness, 7, 'c/1', olderFeatures)
    harness.pass(250)
    expect(topicRules(harness.image, harness.core.state.config)('t').minSites).toBe(1)
    harness.fence(7)
    join(harness, 7, 'c/1')
    harness.pass(250)
    expect(onOtherNode()).toBe(2)
  })

  test('a new topic gets replicas in a site that is down if it would otherwise be in too few sites', () => {
    const harness = start({}, racks.slice(0, 4))
    for (const id of [3, 4]) harness.fence(id)
    create(harness, topicOf('t', 2, twoSites), topicOf('u', 2, {}))
    expect(new Set(placement(harness, 't'))).toEqual(new Set(['ab']))
    expect(new Set(placement(harness, 'u'))).toEqual(new Set(['aa']))
  })

  test('a manual assignment or reassignment into too few sites is rejected', () => {
    const harness = start()
    set(harness, '', 'min.insync.racks', '2')
    expect(() => harness.createTopic('t', [[1, 2]])).toThrow('The replicas 1,2 are in only 1 site (a)')
    harness.createTopic('t', [[1, 3]])
    expect(reassign(harness, [1, 2])).toContain('min.insync.racks is 2')
    expect(reassign(harness, [1])).toContain('min.insync.racks is 2')
    expect(reassign(harness, [1, 5])).toBeNull()
  })

  test('a reassignment completes only when the in-sync target replicas span enough sites', () => {
    const harness = start()
    harness.createTopic('t', [[1, 3, 5]], twoSites)
    harness.wishIsr('t', [1, 5])
    reassign(harness, [1, 3, 2])
    expect(harness.wishIsr('t', [1, 2, 5])).toBe(ErrorCode.NONE)
    expect(harness.partition('t').replicas).toEqual([1, 3, 2, 5])
    harness.wishIsr('t', [1, 2, 3, 5])
    expect(harness.partition('t').replicas).toEqual([1, 3, 2])
  })
})

describe('gregor.leader.racks', () => {
  test('gregor.leader.racks: orders the replicas of new topics, and spreads their leaders within the first site', () => {
    const harness = start()
    create(
      harness,
      topicOf('t', 3, { 'gregor.leader.racks': 'c,a' }),
      topicOf('u', 1, { 'gregor.leader.racks': 'b/2' })
    )
    expect(new Set(placement(harness, 't'))).toEqual(new Set(['cab']))
    const leaders = (topic: string) => harness.image.topicByName(topic)!.partitions.map(({ leader }) => leader)
    expect(
      leaders('t')
        .toSorted((a, b) => a - b)
        .join('')
    ).toBe('555555666666')
    expect(new Set(leaders('u'))).toEqual(new Set([4]))
    expect(finish(planLeaders(clusterOf(harness), { changesMax: 100 }))).toEqual([])
  })

  test('a new default moves the leaders of existing topics, unless a topic overrides it', () => {
    const harness = start()
    harness.createTopic('__consumer_offsets', [[1, 3, 5]])
    harness.createTopic('anywhere', [[1, 3, 5]], { 'gregor.leader.racks': '' })
    set(harness, '', 'gregor.leader.racks', 'c,b')
    harness.pass(250)
    expect(harness.partition('__consumer_offsets')).toMatchObject({ replicas: [5, 3, 1], leader: 5 })
    expect(harness.partition('anywhere')).toMatchObject({ replicas: [1, 3, 5], leader: 1 })
  })

  test('while the first site is down, a broker in the second site regains leadership after it restarts', () => {
    const harness = start()
    harness.createTopic('t', [[5, 3, 1]], { 'gregor.leader.racks': 'a,b' })
    for (const id of [1, 3]) harness.fence(id)
    join(harness, 3, 'b/1')
    harness.wishIsr('t', [3, 5])
    expect(harness.partition('t').leader).toBe(5)
    harness.pass(1500)
    expect(harness.partition('t').leader).toBe(3)
  })

  test('the replica order is restored after a reassignment, and a draining broker comes last', () => {
    const harness = start()
    harness.createTopic('t', [[1, 3]], { 'gregor.leader.racks': 'a,b' })
    reassign(harness, [4, 1])
    harness.wishIsr('t', [1, 3, 4])
    harness.pass(250)
    expect(harness.partition('t')).toMatchObject({ replicas: [1, 4], leader: 1 })
    set(harness, '1', 'gregor.drain', 'true', ConfigResourceType.broker)
    harness.pass(250)
    expect(harness.partition('t')).toMatchObject({ replicas: [4, 1], leader: 4 })
    expect(finish(planMoves(clusterOf(harness), { movesMax: 9 })).map(({ to }) => to)).toEqual([2])
  })

  test('rejects a name that matches no broker', () => {
    expect(set(start(), '', 'gregor.leader.racks', 'a,d')).toBe(
      'gregor.leader.racks lists d, but no broker is in such a site or rack. The racks are a/1, a/2, b/1, b/2, c/1, c/2'
    )
  })
})

describe('replacing brokers that stay down', () => {
  const stateOf = (harness: CoreHarness, id: number) =>
    [...clusterOf(harness).brokers].find((broker) => broker.id === BrokerId(id))!.state

  test('waits while the whole site is down, and starts the usual delay once a broker in that site comes back', () => {
    const harness = start()
    for (const id of [1, 2, 3]) harness.fence(id)
    harness.pass(2000)
    expect([1, 2, 3].map((id) => stateOf(harness, id))).toEqual(['away', 'away', 'leaving'])
    join(harness, 1, 'a/1')
    expect(stateOf(harness, 2)).toBe('away')
    harness.pass(1000)
    expect(stateOf(harness, 2)).toBe('leaving')
  })

  test('a drain rebuilds the replicas of a lost site in the other sites, unless that would violate min.insync.racks', () => {
    const harness = start()
    harness.createTopic('t', [[1, 3, 5]], twoSites)
    harness.createTopic('u', [[2, 3, 5]], { 'min.insync.racks': '3' })
    const drain = (id: string) => set(harness, id, 'gregor.drain', 'true', ConfigResourceType.broker)
    for (const id of [1, 2]) harness.fence(id)
    expect(drain('2')).toContain('would be in fewer sites')
    expect(drain('1')).toBeNull()
    expect(finish(planMoves(clusterOf(harness), { movesMax: 1 }))).toMatchObject([{ from: 1, to: 4 }])
  })

  test('replaces all brokers of a rack that is not part of a site, unless that would violate min.insync.racks', () => {
    const harness = start({}, ['a', 'b', 'b'])
    harness.createTopic('t', [[1, 2]])
    harness.createTopic('u', [[1, 2]], twoSites)
    harness.fence(1)
    harness.pass(2000)
    const moves = finish(planMoves(clusterOf(harness), { movesMax: 9 }))
    expect(moves.filter(({ from }) => from === 1).map(({ partition }) => partition.topic)).toEqual(['t'])
  })
})
