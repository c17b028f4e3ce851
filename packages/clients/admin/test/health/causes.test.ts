import { describe, expect, test } from '@jest/globals'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { causesFirst } from '../../src/health/causes.ts'
import { evaluate } from '../../src/health/evaluate.ts'
import type { BrokerFacts, BrokerSettings, Facts, GroupFacts, PartitionFacts } from '../../src/health/facts.ts'
import {
  broker,
  burst,
  dir,
  facts,
  member,
  nowMs,
  past,
  probe,
  vitals,
  withBroker,
  withPartition,
  withQuorum,
  withVitals
} from './support.ts'

const findings = (change: Partial<Facts>) =>
  causesFirst(evaluate(facts(change))).filter(({ condition }) => condition !== 'not-checked')
/** Lists the ids in order, with consequences indented. */
const story = (change: Partial<Facts>): string[] =>
  findings(change).map(({ id, causedBy }) => (causedBy.length > 0 ? `  ${id}` : id))

const dead = { probe: { failure: 'nothing listens' } }
const frozen = { probe: { failure: 'h:9003 did not respond within 3000 ms' } }
const silent = (ms: number) => withQuorum(member(1), member(2), member(3, { lastFetchMs: nowMs - ms }))
const withThird = (change: Partial<BrokerFacts>) => ({ brokers: [broker(1), broker(2), broker(3, change)] })
const configured = (change: Partial<BrokerSettings> = {}) =>
  probe({ settings: { adminPort: 1, mayVote: true, voters: [1, 2, 3], bucket: null, ...change } })
const spread = Array.from({ length: 300 }, (_, partition): PartitionFacts => {
  const replicas = [0, 1, 2].map((step) => ((partition + step) % 3) + 1)
  return { topic: 't', partition, leader: replicas[0]!, replicas, isr: replicas, required: 3, minIsr: 2 }
})

describe('the order of findings', () => {
  test('a dead broker comes first, and its consequences belong to its incident', () => {
    const change = { ...withThird({ ...dead, fenced: true }), ...silent(2000), ...withPartition({ isr: [1, 2] }) }
    expect(story(change)).toEqual(['broker-down 3', '  quorum-at-risk', '  under-replicated'])
    expect(findings(change).map(({ incident }) => incident)).toEqual(Array(3).fill('broker-down 3'))
  })

  test('two dead voters form one incident, and the partitions that they lead are counted as offline', () => {
    const brokers = [broker(1), broker(2, dead), broker(3, dead)]
    const found = findings({ brokers, quorum: { failure: 'timed out' }, partitions: { value: spread } })
    const causedBy = ['broker-down 2', 'broker-down 3']
    expect(found).toMatchObject([
      { id: 'broker-down 2', todo: 'start broker 2', causedBy: [] },
      { id: 'broker-down 3', todo: 'start broker 3', causedBy: [], incident: 'broker-down 2' },
      { id: 'no-active-controller', causedBy },
      { title: '200 partitions have no leader', causedBy },
      { title: '100 partitions reject writes with acks=all', causedBy }
    ])
  })

  test('without a controller, a dead follower blocks writes even if enough other replicas are in sync', () => {
    const [, , ofPartition] = findings({ ...withThird(dead), quorum: { failure: 'timed out' } })
    expect(ofPartition?.what).toMatch(/^1 partition rejects writes with acks=all .* only a controller can remove them/)
  })

  test('a frozen broker is reported as the cause even before it is fenced, and its advertised address is not blamed', () => {
    const change = { ...withThird(frozen), ...silent(3000), partitions: { value: spread } }
    expect(story(change)).toEqual(['broker-down 3', '  offline-partitions', '  quorum-at-risk', '  under-replicated'])
    expect(findings(change)[0]!.todo).toMatch(/restart the broker if it hangs$/)
  })

  test('a check that runs inside a broker never blames the advertised address', () => {
    expect(findings({ ...withThird(dead), checkedBy: 1 })).toMatchObject([
      { todo: 'check the network between brokers 1, 3' }
    ])
  })

  test('a dead broker is not reported as the cause when dedicated controllers are lost', () => {
    const brokerOnly = configured({ mayVote: false, voters: [7, 8, 9] })
    const brokers = [broker(1, brokerOnly), broker(2, brokerOnly), broker(3, dead)]
    expect(findings({ brokers, quorum: { failure: 'timed out' } }).slice(0, 2)).toMatchObject([
      { id: 'no-active-controller', causedBy: [] },
      { id: 'broker-down 3', causedBy: [] }
    ])
  })

  test('a failed disk explains out-of-sync replicas on its own broker, but not on other brokers', () => {
    const disk = withBroker(probe({ dirs: [{ ...dir, offline: true }] }))
    const lacking = (isr: number[]) => withPartition({ leader: 2, isr })
    expect(story({ ...disk, ...lacking([2, 3]) })).toEqual(['log-dir-offline 1 /data', '  under-replicated'])
    expect(story({ ...disk, ...lacking([1, 2]) })).toEqual(['log-dir-offline 1 /data', 'under-replicated'])
  })

  test('a current problem comes before a more severe event in the past', () => {
    const change = { ...withVitals(past({ uncleanElections: burst(1, 5) })), ...withPartition({ isr: [1, 2] }) }
    expect(story(change)).toEqual(['under-replicated', 'unclean-election 1'])
  })

  test('in any combination of faults, the findings of an incident are listed together and each cause precedes its consequences', () => {
    const random = seededRandom(21)
    const maybe = (): boolean => random.int(10) < 3
    for (let round = 0; round < 300; round++) {
      const ids = [1, 2, 3]
      const all = causesFirst(
        evaluate(
          facts({
            brokers: ids.map((id) =>
              broker(id, { fenced: maybe(), ...(maybe() ? dead : probe({ dirs: [{ ...dir, offline: maybe() }] })) })
            ),
            vitals: {
              value: ids.map((id) =>
                vitals(id, { failedLogs: Number(maybe()), silentPeers: ids.filter((peer) => peer !== id && maybe()) })
              )
            },
            ...(maybe() ? { quorum: { failure: 'timed out' } } : silent(maybe() ? 9000 : 0)),
            ...withPartition({ isr: ids.filter(() => !maybe()) })
          })
        )
      )
      const incidents = all.map(({ incident }) => incident).filter((id, index, list) => id !== list[index - 1])
      expect(incidents).toEqual([...new Set(incidents)])
      for (const [index, { causedBy, incident }] of all.entries()) {
        const causes = all.slice(0, index).filter((cause) => cause.incident === incident && cause.causedBy.length === 0)
        expect(causes.map(({ id }) => id)).toEqual(expect.arrayContaining([...causedBy]))
      }
    }
  })
})

describe('the network check', () => {
  const links = (...silentPeers: number[][]) => ({
    vitals: { value: silentPeers.map((peers, index) => vitals(index + 1, { silentPeers: peers })) }
  })

  test('names both ends of one broken link, or the one broker that has lost several links', () => {
    expect(findings(links([3], [], [1]))).toMatchObject([{ title: 'brokers 1, 3 cannot reach each other' }])
    expect(findings(links([3], [3]))).toMatchObject([{ title: 'broker 3 is cut off from brokers 1, 2' }])
  })

  test('stays pending until a peer has been silent for two seconds or the silence has had an effect', () => {
    const silentFor = (silentForMs: number) => ({ vitals: { value: [vitals(1, { silentPeers: [3], silentForMs })] } })
    const changes = [silentFor(0), silentFor(2000), { ...silentFor(0), ...withPartition({ isr: [1, 2] }) }]
    expect(changes.map((change) => findings(change)[0])).toMatchObject(
      [true, false, false].map((isPending) => ({ id: 'link-down 1,3', isPending }))
    )
  })

  test('ignores a slow response from a broker that reaches the others', () => {
    expect(story(links([3], [3], []))).toEqual([])
  })

  test('ignores the links of a dead broker', () => {
    expect(story({ ...links([3], [3]), ...withThird(dead), ...silent(2000) })).not.toContain('link-down 3')
  })
})

describe('a missing voter', () => {
  const observer = (id: number) => member(id, { role: 'observer' })
  const withSettings = (change: Partial<BrokerSettings>) => ({
    brokers: [1, 2, 3].map((id) => broker(id, configured(change)))
  })

  test.each<[string, Partial<Facts>, string, RegExp]>([
    ['an observer has replaced a voter', withQuorum(member(1), member(2), observer(3)), '2 voters', /add-voter 3`/],
    [
      'two of three voters are left',
      { ...withSettings({}), ...withQuorum(member(1), member(2)) },
      '2 voters instead of 3',
      /^start another node/
    ],
    [
      'one of three voters is left',
      { ...withSettings({}), ...withQuorum(member(1), observer(2), observer(3)) },
      '1 voter instead of 3',
      /add-voter 2`/
    ],
    [
      'the only observer is a removed broker',
      { ...withSettings({}), ...withQuorum(member(1), member(2), member(4, { role: 'observer', lastFetchMs: 1 })) },
      '2 voters instead of 3',
      /^start another node/
    ],
    [
      'the only observer has no controller role',
      { ...withSettings({ mayVote: false }), ...withQuorum(member(1), member(2), observer(3)) },
      '2 voters instead of 3',
      /^start another node/
    ]
  ])('is a problem if %s', (_, change, voters, todo) => {
    expect(findings(change)).toMatchObject([
      { level: 'problem', title: `the quorum has only ${voters}`, todo: expect.stringMatching(todo) }
    ])
  })

  test('is not reported if the quorum has the configured size, or has shrunk to another odd size', () => {
    expect(story({ ...withSettings({ voters: [1] }), ...withQuorum(member(1), observer(2), observer(3)) })).toEqual([])
    expect(story({ ...withSettings({ voters: [1, 2] }), ...withQuorum(member(1), member(2), observer(3)) })).toEqual([
      'even-voters'
    ])
    expect(story(withSettings({ voters: [1, 2, 3, 4, 5] }))).toEqual([])
  })
})

describe('the bucket settings', () => {
  const buckets = (...places: (string | null)[]) => ({
    brokers: places.map((bucket, index) => broker(index + 1, configured({ bucket })))
  })

  test('are not reported if they are the same everywhere', () => {
    expect([story(buckets(null, null, null)), story(buckets('cold', 'cold', 'cold'))]).toEqual([[], []])
  })

  test('cause only a warning while no topic is tiered, so that a rolling restart can add them', () => {
    expect(findings(buckets('cold', 'cold', null))).toMatchObject([
      { level: 'remark', severity: 'warning', title: 'broker 3 lacks the bucket settings' }
    ])
  })

  test('are reported as a problem if a topic is tiered and the brokers have different prefixes', () => {
    expect(findings({ ...buckets('cold/a', 'cold', 'cold'), ...withVitals({ hasTieredTopics: true }) })).toMatchObject([
      { level: 'problem', detail: 'cold/a (broker 1) versus cold (brokers 2, 3)', subjects: [{ broker: 1 }] }
    ])
  })

  test('explain why a broker is down if it has registered without them', () => {
    const change = {
      ...withThird({ ...dead, fenced: true }),
      ...withVitals({ hasTieredTopics: true, brokersWithoutBucket: [3] })
    }
    expect(story(change).slice(0, 2)).toEqual(['bucket-settings-wrong missing', '  broker-down 3'])
  })
})

describe('lost offsets', () => {
  const beyondEnd = { topic: 't', partition: 0, committedOffset: 70, endOffset: 20 }
  const group = (id: string): GroupFacts => ({
    id,
    state: 'Empty',
    lag: 0,
    lagSeconds: 0,
    worst: null,
    growth: 0,
    beyondEnd
  })
  const groups = (...ids: string[]) => ({ groups: { value: { items: ids.map(group), missing: [] } } })
  const migration = { differences: 9, lostOffsets: 7, pending: 0, file: '/check.json' }

  test('hundreds of groups with offsets beyond the log end produce a single finding', () => {
    expect(findings(groups(...Array.from({ length: 300 }, (_, index) => `g${index}`)))).toMatchObject([
      {
        title: '300 groups have committed offsets beyond the end of the log',
        detail: expect.stringMatching(/offset 70, but the log ends at 20/)
      }
    ])
  })

  test('a failed migration check is a problem, and explains committed offsets that are beyond the log end', () => {
    expect(findings({ ...withVitals({ migration }), ...groups('g') })).toMatchObject([
      {
        level: 'problem',
        what: 'the migration from Kafka lost committed offsets: broker 1 lists 9 differences in /check.json, including 7 committed offsets'
      },
      { condition: 'offsets-beyond-end', causedBy: ['migration-failed'] }
    ])
  })

  test('an unfinished migration check is reported as not checked', () => {
    const checks = evaluate(facts(withVitals({ migration: { ...migration, differences: 0, pending: 3 } })))
    expect(causesFirst(checks)).toMatchObject([{ id: 'not-checked migration' }])
  })
})

test('none of the per-broker checks pass while a broker is unresponsive', () => {
  const passed = evaluate(facts({ ...withThird({ ...dead, fenced: true }), ...silent(2000) })).filter(
    ({ summary }) => summary !== null
  )
  expect(passed.map(({ name }) => name)).toEqual(['moves', 'groups', 'transactions'])
})

test('the groups are reported as not checked while a __consumer_offsets partition has no leader', () => {
  const checks = evaluate(facts(withPartition({ topic: '__consumer_offsets', leader: -1, isr: [] })))
  expect(checks.find(({ name }) => name === 'groups')).toMatchObject({
    summary: null,
    findings: [{ id: 'not-checked groups' }]
  })
})

describe('a quorum leader that has lost its majority but has not stepped down yet', () => {
  const quorum = (ms: number) => withQuorum(member(1), ...[2, 3].map((id) => member(id, { lastFetchMs: nowMs - ms })))
  const brokers = [broker(1), broker(2, frozen), broker(3, frozen)]

  test('is not counted as a leader, so checks that rely on current metadata do not pass', () => {
    const change = { ...quorum(2000), brokers }
    expect(story(change)).toEqual(['broker-down 2', 'broker-down 3', '  no-active-controller', '  under-min-isr'])
    const passed = evaluate(facts(change)).flatMap(({ name, summary }) => (summary === null ? [] : name))
    expect(passed).toEqual([])
  })

  test('is not reported if the voters are unreachable only from the caller', () => {
    expect(story({ ...quorum(0), brokers })).toEqual(['broker-unreachable 2', 'broker-unreachable 3'])
  })

  test('is reported as unable to change metadata, not merely at risk, if the silent voters are not brokers', () => {
    expect(findings({ ...quorum(6000), brokers: [broker(1)] })).toMatchObject([
      { what: 'too few voters respond, so metadata cannot change: voters 2, 3 are silent' }
    ])
  })
})
