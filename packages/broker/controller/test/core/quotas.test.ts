import { describe, expect, test } from '@jest/globals'
import { allQuotas, kinds } from '@gregor/metadata'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import type { OpData } from '@gregor/protocol/messages/alter-client-quotas'
import { alterClientQuotas } from '../../src/core/admin/alter-client-quotas.ts'
import { createPartitions } from '../../src/core/admin/create-partitions.ts'
import { createTopics } from '../../src/core/admin/create-topics.ts'
import { deleteTopics } from '../../src/core/admin/delete-topics.ts'
import { withAllowance } from '../../src/core/admin/with-allowance.ts'
import type { Operation } from '../../src/core/outcome.ts'
import { CoreHarness } from '../support/core-harness.ts'

type Names = readonly (readonly [type: string, name: string | null])[]

const set = (key: string, value: number): OpData => ({ key, value, remove: false })
const remove = (key: string): OpData => ({ key, value: 0, remove: true })
const alice: Names = [['user', 'alice']]

class Quotas {
  readonly controller = new CoreHarness()

  alter(changes: readonly (readonly [Names, ...OpData[]])[], validateOnly = false) {
    const entries = changes.map(([names, ...ops]) => ({
      entity: names.map(([entityType, entityName]) => ({ entityType, entityName })),
      ops
    }))
    const answer = this.controller.ask((state) => alterClientQuotas(state, { entries, validateOnly }))
    return answer.entries.map(({ errorCode, errorMessage }) => (errorCode === 0 ? 'done' : errorMessage))
  }

  get all() {
    return Array.from(allQuotas(this.controller.image), ({ entity, limits }) => [
      Object.fromEntries(entity),
      Object.fromEntries(limits)
    ])
  }
}

describe('quotas', () => {
  test('are set, changed and removed', () => {
    const quotas = new Quotas()
    const both: Names = [
      ['client-id', null],
      ['user', 'alice']
    ]
    expect(
      quotas.alter([
        [alice, set('producer_byte_rate', 1000), set('request_percentage', 12.5)],
        [both, set('consumer_byte_rate', 2 ** 40)],
        [[['ip', '10.0.0.1']], set('connection_creation_rate', 5)]
      ])
    ).toEqual(['done', 'done', 'done'])
    expect(quotas.alter([[alice, set('producer_byte_rate', 2000), remove('request_percentage')]])).toEqual(['done'])
    expect(quotas.alter([[both.toReversed(), remove('consumer_byte_rate')]])).toEqual(['done'])
    expect(quotas.all).toEqual([
      [{ user: 'alice' }, { producer_byte_rate: 2000 }],
      [{ ip: '10.0.0.1' }, { connection_creation_rate: 5 }]
    ])
  })

  test('no metadata records are written if the quotas are unchanged or the request is validate-only', () => {
    const quotas = new Quotas()
    expect(quotas.alter([[alice, set('producer_byte_rate', 1000)]], true)).toEqual(['done'])
    expect(quotas.all).toEqual([])
    quotas.alter([[alice, set('producer_byte_rate', 1000)]])
    const { index } = quotas.controller
    const same = [alice, set('producer_byte_rate', 1000), remove('consumer_byte_rate')] as const
    expect(quotas.alter([same])).toEqual(['done'])
    expect(quotas.controller.index).toBe(index)
  })

  test.each<[string, Names, readonly OpData[], RegExp]>([
    ['nobody', [], [], /Invalid empty client quota entity/],
    ['an unknown type', [['shoe', 'a']], [], /Unhandled client quota entity type: shoe/],
    ['an empty name', [['user', '']], [], /Empty user not supported/],
    ['two users', [...alice, ['user', 'eve']], [], /duplicate entity type/],
    ['an address and a user', [...alice, ['ip', '::1']], [], /cannot be combined/],
    ['a host name', [['ip', 'localhost']], [], /localhost is not an IP address/],
    ['an incomplete address', [['ip', '10.1']], [], /10\.1 is not an IP address/],
    ['an unknown quota key', alice, [set('shoes', 1)], /Invalid configuration key shoes/],
    ['an IP quota key for a client', alice, [set('connection_creation_rate', 1)], /Invalid configuration key/],
    ['a client quota key for an address', [['ip', null]], [set('producer_byte_rate', 1)], /Invalid configuration key/],
    ['a zero value', alice, [set('producer_byte_rate', 0)], /must be greater than 0/],
    ['a value that is not a number', alice, [set('request_percentage', Number.NaN)], /must be greater than 0/],
    ['a fractional byte rate', alice, [set('producer_byte_rate', 1.5)], /cannot be a fractional value/],
    ['a value that is too large', [['ip', null]], [set('connection_creation_rate', 2 ** 31)], /too large for a INT/],
    ['a duplicate key', alice, [set('producer_byte_rate', 1), remove('producer_byte_rate')], /Duplicate quota key/]
  ])('all changes to an entity are rejected if one of them has %s', (_, names, ops, message) => {
    const quotas = new Quotas()
    const bob: Names = [['user', 'bob']]
    const responses = quotas.alter([
      [names, ...ops],
      [bob, set('producer_byte_rate', 1)]
    ])
    expect(responses).toEqual([expect.stringMatching(message), 'done'])
    expect(quotas.all).toEqual([[{ user: 'bob' }, { producer_byte_rate: 1 }]])
  })

  test('are rejected for an entity that appears twice in a request', () => {
    const quotas = new Quotas()
    const twice = 'Ignoring duplicate entity'
    const change = [alice, set('producer_byte_rate', 1)] as const
    expect(quotas.alter([change, change])).toEqual([twice, twice])
    expect(quotas.all).toEqual([])
  })
})

describe('controller_mutation_rate', () => {
  const topicOf = (name: string, numPartitions: number) => ({
    name,
    numPartitions,
    replicationFactor: 1,
    assignments: [],
    configs: []
  })
  const creation = (...topics: readonly ReturnType<typeof topicOf>[]) =>
    createTopics({ topics, timeoutMs: 1000, validateOnly: false })

  /** A controller that limits alice to two partitions per second. */
  class Controller extends CoreHarness {
    constructor(settings: Readonly<Record<string, string>> = {}) {
      super(settings)
      this.up(1)
      const record = kinds.quotas.record(new Map(alice), 'controller_mutation_rate', 2)
      this.ask(() => ({ records: [record], response: undefined }))
    }

    /** Returns the response that alice receives, and her throttle time. */
    answer<Response>(apiKey: number, apiVersion: number, operation: Operation<Response>): [Response, number] {
      const request = { apiKey, apiVersion, principal: 'User:alice', clientId: 'any' }
      const allowance = this.core.mutationQuotas.allowanceOf(request)!
      return [this.ask(withAllowance(allowance, operation)), allowance.waitMs]
    }

    create(version: number, ...topics: readonly ReturnType<typeof topicOf>[]): [(number | undefined)[], number] {
      const [response, waitMs] = this.answer(ApiKey.CreateTopics, version, creation(...topics))
      return [response.topics.map(({ errorCode }) => errorCode), waitMs]
    }
  }

  const over = ErrorCode.THROTTLING_QUOTA_EXCEEDED

  test("allows a burst of eleven seconds' worth of mutations plus one more mutation, and then throttles the client", () => {
    const controller = new Controller()
    // The burst allowance covers 22 partitions. The remaining 8 partitions result in 4 seconds of throttling.
    expect(controller.create(7, topicOf('a', 20), topicOf('b', 10), topicOf('c', 1))).toEqual([[0, 0, over], 4000])
    controller.nowMs += 3999
    expect(controller.create(7, topicOf('c', 1))).toEqual([[over], 1])
    controller.nowMs += 1
    expect(controller.create(7, topicOf('c', 1))).toEqual([[0], 0])
  })

  test('lets old clients create their topics, and throttles them afterwards', () => {
    const controller = new Controller()
    expect(controller.create(5, topicOf('a', 20), topicOf('b', 10), topicOf('c', 2))).toEqual([[0, 0, 0], 5000])
  })

  test('counts created and deleted partitions, but not internal topics', () => {
    const controller = new Controller()
    expect(controller.create(7, topicOf('__consumer_offsets', 50), topicOf('a', 10))).toEqual([[0, 0], 0])
    const more = { topics: [{ name: 'a', count: 24, assignments: null }], timeoutMs: 1000, validateOnly: false }
    const [grown] = controller.answer(ApiKey.CreatePartitions, 3, createPartitions(more))
    expect(grown.results[0]!.errorCode).toBe(0)
    const request = { topics: [], topicNames: ['a'], timeoutMs: 1000 }
    const [kept, waitMs] = controller.answer(ApiKey.DeleteTopics, 5, deleteTopics(request))
    expect([kept.responses[0]!.errorCode, waitMs]).toEqual([over, 1000])
    controller.nowMs += 1000
    const [deleted] = controller.answer(ApiKey.DeleteTopics, 5, deleteTopics(request))
    expect(deleted.responses[0]!.errorCode).toBe(0)
    // The topic's 24 partitions count against the quota.
    expect(controller.create(7, topicOf('b', 1))).toEqual([[over], 12_000])
  })

  test('controller.quota.window.num, controller.quota.window.size.seconds: these configs determine the burst size', () => {
    const settings = { 'controller.quota.window.num': '2', 'controller.quota.window.size.seconds': '3' }
    expect(new Controller(settings).create(5, topicOf('a', 13))).toEqual([[0], 500])
  })

  test('does not limit other clients', () => {
    const { core } = new Controller()
    const request = { apiKey: ApiKey.CreateTopics, apiVersion: 7, principal: 'User:bob', clientId: 'any' }
    expect(core.mutationQuotas.allowanceOf(request)).toBeUndefined()
    const other = { ...request, apiKey: ApiKey.AlterConfigs, principal: 'User:alice' }
    expect(core.mutationQuotas.allowanceOf(other)).toBeUndefined()
  })
})
