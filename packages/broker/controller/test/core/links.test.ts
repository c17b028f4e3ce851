import { describe, expect, test } from '@jest/globals'
import { TopicId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import {
  type Acl,
  aclText,
  epochSumOf,
  finalizedLevel,
  gregorVersion,
  type Link,
  type LinkChange,
  type MirrorState,
  type NewMirror,
  storedCutOf,
  storedRecoveryPointOf,
  supportedFeatures
} from '@gregor/metadata'
import { createAcls } from '../../src/core/admin/acls.ts'
import { incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { createPartitions } from '../../src/core/admin/create-partitions.ts'
import { deleteTopics } from '../../src/core/admin/delete-topics.ts'
import { updateFeatures } from '../../src/core/admin/update-features.ts'
import { changeLinks } from '../../src/core/links/change-links.ts'
import { allocateProducerIds } from '../../src/core/producer-ids.ts'
import { CoreHarness } from '../support/core-harness.ts'

const topicId = TopicId('c291cmNlLXRvcGljLWlkMQ')
const link: Link = {
  name: 'east',
  bootstrap: ['east:9092'],
  sourceClusterId: 'source',
  state: 'running',
  topics: ['*'],
  excludedTopics: [],
  groups: ['*'],
  copiesAcls: true,
  schemas: 'none',
  keepsRecords: false,
  forwardsWrites: false
}
const orders: NewMirror = { name: 'orders', sourceTopicId: topicId, partitions: 2, configs: {} }
const points = [0, 1].map(() => ({ offset: 5, sourceEpoch: 3 }))

class Linked extends CoreHarness {
  constructor() {
    super()
    this.up(1, 2, 3, 4)
  }

  static withMirror(topic: Partial<NewMirror> = {}): Linked {
    const cluster = new Linked()
    expect(cluster.change({ kind: 'create-link', link })).toBeUndefined()
    expect(cluster.add(topic)).toBeUndefined()
    return cluster
  }

  /** Returns the error message, if any. */
  change(change: LinkChange): string | undefined {
    return this.ask(changeLinks(change))?.message
  }

  add(topic: Partial<NewMirror> = {}): string | undefined {
    return this.change({ kind: 'add-mirror', link: 'east', topic: { ...orders, ...topic } })
  }

  move(from: MirrorState, state: MirrorState, promotionPoints = points): string | undefined {
    const transitions = [{ topicId, from: [from], state, promotionPoints }]
    return this.change({ kind: 'move-mirrors', link: 'east', transitions })
  }

  set(name: string, value: string): string | null | undefined {
    const configs = [{ name, value, configOperation: 0 }]
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: 'orders', configs }]
    return this.ask(incrementalAlterConfigs({ resources, validateOnly: false })).responses[0]!.errorMessage
  }

  get configs(): Record<string, string> {
    return Object.fromEntries(this.image.configOverrides(ConfigResourceType.topic, 'orders'))
  }

  get epochs(): number[] {
    return this.image.topicByName('orders')!.partitions.map(({ leaderEpoch }) => leaderEpoch)
  }
}

describe('a link', () => {
  test('is not created while a broker runs an earlier version', () => {
    const cluster = new Linked()
    cluster.register(5, { features: supportedFeatures.replace(/gregor\.version=1-\d+/, 'gregor.version=1-3') })
    expect(cluster.change({ kind: 'create-link', link })).toMatch('Broker 5 runs a version that cannot')
    expect(cluster.image.links.values()).toEqual([])
  })

  test('can be created twice with the same request, but a different link with the same name is rejected', () => {
    const cluster = Linked.withMirror()
    expect([cluster.change({ kind: 'create-link', link }), cluster.add()]).toEqual([undefined, undefined])
    expect(cluster.change({ kind: 'create-link', link: { ...link, groups: [] } })).toBe('Link east already exists')
  })

  test('advances the next producer id to a multiple of 2³², but only for the first link', () => {
    const cluster = new Linked()
    const [brokerId] = cluster.image.brokers.keys()
    cluster.ask((state) => allocateProducerIds(state, { brokerId: brokerId!, brokerEpoch: cluster.epoch(brokerId!) }))
    cluster.change({ kind: 'create-link', link })
    const { nextProducerId } = cluster.image
    expect([nextProducerId > 0, nextProducerId % 2 ** 32]).toEqual([true, 0])
    cluster.change({ kind: 'create-link', link: { ...link, name: 'west' } })
    expect([cluster.image.nextProducerId, cluster.image.ambiguousProducerIdsEnd.get()]).toEqual([nextProducerId, 1000])
  })

  test('prevents a downgrade until the link and its topics are deleted', () => {
    const cluster = Linked.withMirror()
    const featureUpdates = [{ feature: 'gregor.version', maxVersionLevel: 3, upgradeType: 2, allowDowngrade: true }]
    const lower = () =>
      cluster.ask((state) => updateFeatures(state, { featureUpdates, validateOnly: false, timeoutMs: 1 })).errorMessage
    expect(lower()).toMatch('Delete link east first')
    expect(cluster.change({ kind: 'delete-link', name: 'east' })).toMatch('Topic orders is still a mirror')
    cluster.move('copying', 'promoted')
    expect(cluster.change({ kind: 'delete-link', name: 'east' })).toBeUndefined()
    expect(lower()).toMatch('Topic orders was copied by a link')
    cluster.ask(deleteTopics({ topicNames: ['orders'], topics: [], timeoutMs: 1 }))
    expect([lower(), finalizedLevel(cluster.image, gregorVersion)]).toEqual([null, 3])
    expect(cluster.image.mirrors.get(topicId)).toBeUndefined()
  })

  test('removes only the ACLs that it created, and keeps any that an operator has also created', () => {
    const cluster = Linked.withMirror()
    const fields = { resourceType: 2, principal: 'User:a', host: '*', operation: 3 }
    const aclOn = (resourceName: string): Acl => ({ ...fields, resourceName, patternType: 3, permission: 3 })
    const create = (resourceName: string) => {
      const creations = [{ ...fields, resourceName, resourcePatternType: 3, permissionType: 3 }]
      cluster.ask((state) => createAcls(state, { creations }))
    }
    create('before')
    cluster.change({ kind: 'copy-acls', link: 'east', acls: ['before', 'after', 'copied'].map(aclOn) })
    expect(cluster.image.acls.size).toBe(3)
    create('after')
    cluster.change({ kind: 'copy-acls', link: 'east', acls: [] })
    expect([...cluster.image.acls.keys()]).toEqual(['before', 'after'].map(aclOn).map(aclText))
  })

  test('adds Deny ACLs first and removes them last, because a large change spans several log entries', () => {
    const cluster = Linked.withMirror()
    const fields = { resourceType: 2, patternType: 3, principal: 'User:a', host: '*', operation: 3 }
    const pairOn = (resourceName: string): Acl[] =>
      [2, 3].map((permission) => ({ ...fields, resourceName, permission }))
    cluster.change({ kind: 'copy-acls', link: 'east', acls: pairOn('old') })
    const steps: string[] = []
    cluster.ask((state, context) => {
      const outcome = changeLinks({ kind: 'copy-acls', link: 'east', acls: pairOn('new').toReversed() })(state, context)
      for (const record of outcome.records)
        if ('acl' in record) steps.push(`${record.type} ${record.acl.permission === 2 ? 'Deny' : 'Allow'}`)
      return outcome
    })
    expect(steps).toEqual(['acl Deny', 'removeAcl Allow', 'acl Allow', 'removeAcl Deny'])
  })

  test('keeps its 100 newest incidents', () => {
    const cluster = Linked.withMirror()
    for (let atMs = 0; atMs < 120; atMs++) {
      const incident = { code: 'expired', message: '', nextStep: '', topic: 'orders', partition: atMs, atMs }
      cluster.change({ kind: 'add-incident', link: 'east', incident })
    }
    const times = cluster.image.incidents.values('east').map(({ atMs }) => atMs)
    expect([times.length, Math.min(...times)]).toEqual([100, 20])
  })
})

describe('a mirror', () => {
  test("has the source's id, three replicas, and only the configs that apply to this cluster", () => {
    const configs = { 'retention.ms': '5', 'min.insync.replicas': '1', 'no.such.key': '1', 'segment.bytes': 'x' }
    const cluster = Linked.withMirror({ configs })
    const { id, partitions } = cluster.image.topicByName('orders')!
    expect([id, partitions.map(({ replicas }) => replicas.length)]).toEqual([topicId, [3, 3]])
    expect(cluster.configs).toEqual({ 'retention.ms': '5' })
  })

  test.each([
    ['topic', { 'confluent.value.schema.validation': 'true' }],
    ['none', {}]
  ] as const)(
    'inherits the schema validation config of its source only if the link copies schemas (%s)',
    (schemas, expected) => {
      const cluster = new Linked()
      cluster.change({ kind: 'create-link', link: { ...link, schemas } })
      cluster.add({ configs: { 'confluent.value.schema.validation': 'true', 'confluent.tier.enable': 'true' } })
      expect(cluster.configs).toEqual(expected)
    }
  )

  test('on an archive link has unlimited retention until an operator sets a limit, regardless of the cluster default', () => {
    const cluster = new Linked()
    cluster.change({ kind: 'create-link', link: { ...link, keepsRecords: true } })
    cluster.add({ configs: { 'retention.ms': '5' } })
    expect(cluster.configs).toEqual({ 'retention.ms': '-1', 'retention.bytes': '-1' })
    expect(cluster.set('retention.ms', '6')).toBeNull()
    cluster.change({ kind: 'update-mirror', topicId, configs: {} })
    expect(cluster.configs).toEqual({ 'retention.ms': '6', 'retention.bytes': '-1' })
  })

  test.each(['copying', 'failed-over'] as const)(
    'gets higher epochs and no recovery point if it is deleted in the %s state and then recreated',
    (state) => {
      const cluster = Linked.withMirror({ partitions: 2 })
      cluster.change({ kind: 'store-recovery-points', link: 'east', points: [{ topicId, partitions: 2, atMs: 5 }] })
      cluster.move('copying', state)
      const highest = Math.max(...cluster.epochs)
      cluster.ask(deleteTopics({ topicNames: ['orders'], topics: [], timeoutMs: 1 }))
      cluster.add({ partitions: 1 })
      cluster.change({ kind: 'update-mirror', topicId, partitions: 2 })
      expect(storedRecoveryPointOf(cluster.image, 'east', topicId)).toBeUndefined()
      const { partitions } = cluster.image.topicByName('orders')!
      expect(partitions).toMatchObject([0, 1].map(() => ({ leaderEpoch: highest + 1, partitionEpoch: highest + 1 })))
    }
  )

  test('loses its stored recovery point in an unclean election, but not in a clean one', () => {
    const cluster = Linked.withMirror({ partitions: 1 })
    cluster.set('unclean.leader.election.enable', 'true')
    cluster.change({ kind: 'store-recovery-points', link: 'east', points: [{ topicId, partitions: 1, atMs: 5 }] })
    const [first, second, stale] = cluster.partition('orders').replicas
    const state = () => [
      cluster.partition('orders').leader,
      storedRecoveryPointOf(cluster.image, 'east', topicId)?.atMs
    ]
    cluster.wishIsr('orders', [first!, second!])
    cluster.fence(first!)
    expect(state()).toEqual([second, 5])
    cluster.fence(second!)
    expect(state()).toEqual([stale, undefined])
  })

  test('rejects a source leader epoch that is too close to the maximum', () => {
    const cluster = Linked.withMirror()
    const sourceEpoch = 2 ** 31 - 50
    const other = { name: 'other', sourceTopicId: undefined, sourceEpochs: [sourceEpoch] }
    expect(cluster.add(other)).toMatch('leader epoch')
    expect(cluster.change({ kind: 'raise-epochs', partitions: [{ topicId, partition: 0, sourceEpoch }] })).toMatch(
      'leader epoch'
    )
    expect(cluster.epochs).toEqual([100, 100])
  })

  test('never replaces a local topic', () => {
    const cluster = Linked.withMirror()
    cluster.createTopic('local', [[1]])
    for (const sourceTopicId of [undefined, TopicId('c291cmNlLXRvcGljLWlkMg')])
      expect(cluster.add({ name: 'local', sourceTopicId, adoptsTopic: true })).toBe("Topic 'local' already exists.")
  })

  test('rejects local changes to its partition count and copied configs, but keeps its local configs', () => {
    const cluster = Linked.withMirror({ configs: { 'retention.ms': '5' } })
    const topics = [{ name: 'orders', count: 3, assignments: null }]
    const [grown] = cluster.ask(createPartitions({ topics, timeoutMs: 1, validateOnly: false })).results
    expect(grown!.errorMessage).toMatch('Topic orders is a mirror of link east. Change the number of partitions in')
    expect(cluster.set('retention.ms', '6')).toMatch('Change retention.ms in the source cluster')
    expect(cluster.set('min.insync.replicas', '3')).toBeNull()
    cluster.change({ kind: 'update-mirror', topicId, partitions: 3, configs: { 'cleanup.policy': 'compact' } })
    expect(cluster.configs).toEqual({ 'min.insync.replicas': '3', 'cleanup.policy': 'compact' })
    expect(cluster.epochs).toEqual([100, 100, 100])
  })

  test("keeps its leader epochs ahead of the source's, and raises them by 1,000 exactly once on promotion", () => {
    const cluster = Linked.withMirror()
    const partitions = [70, 90].map((sourceEpoch) => ({ topicId, partition: 0, sourceEpoch }))
    cluster.change({ kind: 'raise-epochs', partitions })
    expect(cluster.epochs).toEqual([190, 100])
    expect(cluster.move('closing', 'promoted')).toMatch('has changed to copying in the meantime')
    expect(cluster.move('copying', 'promoted', points.slice(1))).toMatch('has gained partitions')
    expect([cluster.move('copying', 'promoted'), cluster.move('copying', 'promoted')]).toEqual([undefined, undefined])
    expect(cluster.epochs).toEqual([1190, 1100])
  })

  test('has higher leader epochs than the source as soon as it is created or adopted, in case a failover follows immediately', () => {
    const cluster = Linked.withMirror({ sourceEpochs: [500, -1] })
    expect(cluster.epochs).toEqual([600, 100])
    cluster.move('copying', 'failed-over')
    cluster.add({ adoptsTopic: true, sourceEpochs: [3, 2200] })
    expect(cluster.epochs).toEqual([1601, 2300])
  })

  test('uses the highest leader epoch in the topic for a partition that was added on the source', () => {
    const cluster = Linked.withMirror({ sourceEpochs: [1100, 1102] })
    cluster.change({ kind: 'update-mirror', topicId, partitions: 3 })
    expect(cluster.epochs).toEqual([1200, 1202, 1202])
  })

  test("assigns a promotion point to a partition that is added after a failover, and starts its epoch above the old source's", () => {
    const cluster = Linked.withMirror({ sourceEpochs: [3, 7] })
    cluster.move('copying', 'failed-over')
    const topics = [{ name: 'orders', count: 3, assignments: null }]
    cluster.ask(createPartitions({ topics, timeoutMs: 1, validateOnly: false }))
    expect(cluster.epochs).toEqual([1103, 1107, 1107])
    expect(cluster.image.mirrors.get(topicId)!.promotionPoints).toEqual([...points, { offset: 0, sourceEpoch: 107 }])
  })

  test('ignores late changes from the link after its promotion, until a reversal adopts the topic', () => {
    const cluster = Linked.withMirror()
    cluster.move('copying', 'failed-over')
    expect(cluster.set('retention.ms', '6')).toBeNull()
    cluster.change({ kind: 'update-mirror', topicId, partitions: 3, configs: {} })
    cluster.change({ kind: 'raise-epochs', partitions: [{ topicId, partition: 0, sourceEpoch: 5000 }] })
    expect(cluster.move('failed-over', 'copying')).toMatch('has changed to failed-over')
    expect(cluster.add()).toBe("Topic 'orders' already exists.")
    expect([cluster.configs, cluster.epochs]).toEqual([{ 'retention.ms': '6' }, [1100, 1100]])
    expect(cluster.add({ adoptsTopic: true })).toBeUndefined()
    expect([cluster.image.mirrors.get(topicId)!.state, cluster.configs]).toEqual(['copying', {}])
  })
})

describe('a cut', () => {
  function store(cluster: Linked, { end = 5, manager = 1, epochs = 0 } = {}): string | undefined {
    const epochSum = epochSumOf(cluster.image.topics.get(topicId)!) + epochs
    const cuts = [{ topicId, atMs: end, ends: [end], isExact: true, epochSum }]
    return cluster.change({ kind: 'store-cuts', link: 'east', manager, cuts })
  }
  const endsIn = ({ image }: Linked) => storedCutOf(image, 'east', topicId)?.ends

  test('is not moved by a replaced manager, after an election, or once a failover has begun', () => {
    const cluster = Linked.withMirror({ partitions: 1 })
    expect([store(cluster), finalizedLevel(cluster.image, gregorVersion)]).toEqual([undefined, 7])
    expect(store(cluster, { end: 6, manager: 2 })).toMatch('no longer manages links')
    expect(store(cluster, { end: 6, epochs: -1 })).toMatch('has changed in the meantime')
    cluster.move('copying', 'closing')
    expect(store(cluster, { end: 6 })).toMatch('has changed in the meantime')
    expect(endsIn(cluster)).toEqual([5])
  })

  test.each<[string, (cluster: Linked) => unknown]>([
    [
      'its topic is deleted',
      (cluster) => cluster.ask(deleteTopics({ topicNames: ['orders'], topics: [], timeoutMs: 1 }))
    ],
    [
      'its topic is copied again',
      (cluster) => cluster.change({ kind: 'forget-recovery-point', link: 'east', topicId })
    ],
    [
      'its topic becomes a mirror again',
      (cluster) => [cluster.move('copying', 'failed-over', points.slice(1)), cluster.add({ adoptsTopic: true })]
    ],
    [
      'an unclean leader is elected',
      (cluster) => {
        cluster.set('unclean.leader.election.enable', 'true')
        const [first, second] = cluster.partition('orders').replicas
        cluster.wishIsr('orders', [first!, second!])
        cluster.fence(first!)
        expect(endsIn(cluster)).toEqual([5])
        cluster.fence(second!)
      }
    ]
  ])('is removed when %s', (_, disturb) => {
    const cluster = Linked.withMirror({ partitions: 1 })
    expect(store(cluster)).toBeUndefined()
    disturb(cluster)
    expect(endsIn(cluster)).toBeUndefined()
  })
})

test('a job moves with its state topic, and a late request does not make it a copy again', () => {
  const cluster = new Linked()
  const job = { name: 'a', id: '1', stateTopic: '__job.a.connector', topics: [], rejects: [], isSink: false }
  const jobs = [job, { ...job, name: 'b', stateTopic: '__job.b.connector' }]
  const moved = () => cluster.image.links.get('east')!.jobs!.map(({ hasMoved }) => hasMoved === true)
  cluster.change({ kind: 'create-link', link })
  expect(cluster.add({ name: job.stateTopic })).toContain('is internal')
  cluster.change({ kind: 'copy-jobs', link: 'east', jobs })
  expect(cluster.add({ name: job.stateTopic })).toBeUndefined()
  cluster.move('copying', 'failed-over')
  cluster.change({ kind: 'copy-jobs', link: 'east', jobs })
  expect(moved()).toEqual([true, false])
  cluster.change({ kind: 'move-mirrors', link: 'east', transitions: [], linkState: 'ended' })
  expect(moved()).toEqual([true, true])
})
