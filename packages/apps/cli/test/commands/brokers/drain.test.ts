import { drainBroker, undrainBroker } from '@gregor/admin/brokers'
import { type Address, Cluster, type Connection, logPlace } from '@gregor/client'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { drain, type DrainOptions } from '../../../src/commands/brokers/drain.ts'
import type { TerminalSession } from '../../../src/terminal-session.ts'

const logBytes = 1000

interface Message {
  readonly validateOnly?: boolean
  readonly topics?: readonly { readonly partitions: readonly { readonly timestamp: number }[] }[]
  readonly resources?: readonly {
    readonly configurationKeys: readonly string[]
    readonly configs?: readonly { readonly value: string | null }[]
  }[]
}

/**
 * Three brokers and a topic whose two partitions are on broker 3. During each pause, broker 1 copies part of a
 * partition.
 */
class FakeCluster {
  readonly shown: string[] = []
  readonly stopping = new AbortController()
  draining = false
  /** How long broker 3 keeps reporting the previous value of `draining` after a change. */
  lagMs = 0
  #changedMs = Number.NEGATIVE_INFINITY
  moves = true
  refusal: string | undefined
  warning: string | null = null
  /** The free space that each broker reports. -1 means that it is unknown. */
  free: Readonly<Record<number, number>> = { 1: 1e9, 2: 1e9 }
  copied = 0
  replicas = [[3], [3]]
  nowMs = 0
  /** The offsets of the first partition, keyed by the special timestamps of ListOffsets. */
  offsets: Readonly<Record<number, number>> = {}
  /** The replicas for which the controller finds no target. */
  stuck: readonly object[] = []
  onPause = (): void => {
    if (!this.moves) return
    this.copied += 250
    if (this.copied < logBytes) return
    this.copied = 0
    this.replicas[this.#moving] = [1]
  }

  get #moving(): number {
    return this.draining && this.moves ? this.replicas.findIndex(([broker]) => broker === 3) : -1
  }

  drain(options: Partial<DrainOptions> = {}): Promise<{ json: unknown; text: string; healthy?: boolean }> {
    return drain(this.session(), 3, { wait: true, ...options })
  }

  session(): TerminalSession {
    const session: Partial<TerminalSession> = {
      cluster: new Cluster({ bootstrap: [{ host: 'broker', port: 1 }], dial: (address) => this.#dial(address) }),
      clock: { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs },
      stopping: this.stopping.signal,
      http: ({ port }) => {
        expect(port).toBe(9644)
        return Promise.resolve({ status: 200, text: JSON.stringify({ stuck: this.stuck }) })
      },
      status: (line) => this.shown.push(line),
      pause: (delayMs) => {
        this.nowMs += delayMs
        this.onPause()
        return Promise.resolve()
      }
    }
    return session as TerminalSession
  }

  #configs(broker: number, keys: readonly string[]): object[] {
    const isStale = broker === 3 && this.nowMs < this.#changedMs + this.lagMs
    const draining = isStale ? !this.draining : this.draining
    const values: Readonly<Record<string, string>> = { 'gregor.drain': String(draining), 'admin.port': '9644' }
    return keys.map((name) => ({ name, value: values[name], configSource: 2, documentation: null }))
  }

  #dial(address: Address): Promise<Connection> {
    const request = (api: { readonly name: string }, message: never): Promise<unknown> =>
      Promise.resolve(this.#answer(api.name, address.port, message))
    const served = new Map([[ApiKey.ListPartitionReassignments, { min: 0, max: 0 }]])
    return Promise.resolve({ address, served, features: {}, open: true, request, close() {} } as unknown as Connection)
  }

  #answer(api: string, broker: number, message: Message): unknown {
    const brokers = [1, 2, 3].map((id) => ({ brokerId: id, nodeId: id, host: 'broker', port: id, rack: null }))
    const moving = this.#moving
    switch (api) {
      case 'DescribeCluster':
        return { errorCode: 0, clusterId: 'c', brokers: brokers.map((each) => ({ ...each, isFenced: false })) }
      case 'DescribeConfigs':
        return { results: [{ errorCode: 0, configs: this.#configs(broker, message.resources![0]!.configurationKeys) }] }
      case 'DescribeQuorum': {
        const partition = {
          errorCode: 0,
          leaderId: 1,
          leaderEpoch: 1,
          highWatermark: 9,
          currentVoters: [],
          observers: []
        }
        return { errorCode: 0, topics: [{ partitions: [partition] }], nodes: [] }
      }
      case 'IncrementalAlterConfigs':
        if (this.refusal !== undefined) {
          return { responses: [{ errorCode: ErrorCode.INVALID_CONFIG, errorMessage: this.refusal }] }
        }
        if (message.validateOnly !== true) {
          this.draining = message.resources![0]!.configs![0]!.value === 'true'
          this.#changedMs = this.nowMs
        }
        return { responses: [{ errorCode: 0, errorMessage: this.warning }] }
      case 'ListPartitionReassignments': {
        const move = { partitionIndex: moving, replicas: [1, 3], addingReplicas: [1], removingReplicas: [3] }
        return { errorCode: 0, topics: moving < 0 ? [] : [{ name: 't', partitions: [move] }] }
      }
      case 'Metadata': {
        const partitions = this.replicas.map((replicaNodes, partitionIndex) => {
          const nodes = partitionIndex === moving ? [1, 3] : replicaNodes
          return { partitionIndex, leaderId: replicaNodes[0], replicaNodes: nodes, isrNodes: replicaNodes }
        })
        return { brokers, topics: [{ name: 't', errorCode: 0, partitions }] }
      }
      case 'DescribeLogDirs': {
        const partitions = this.replicas.flatMap(([at], partitionIndex) => {
          if (at === broker) return [{ partitionIndex, partitionSize: logBytes, isFutureKey: false }]
          return partitionIndex === moving && broker === 1
            ? [{ partitionIndex, partitionSize: this.copied, isFutureKey: false }]
            : []
        })
        return {
          errorCode: 0,
          results: [{ errorCode: 0, logDir: '/d', usableBytes: this.free[broker], topics: [{ name: 't', partitions }] }]
        }
      }
      case 'ListOffsets': {
        const offset = this.offsets[message.topics![0]!.partitions[0]!.timestamp] ?? -1
        return { topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }] }
      }
      default:
        throw new Error(`${api} is not expected`)
    }
  }
}

describe('gregor brokers drain', () => {
  test('does not count bytes that are already in tiered storage', async () => {
    const fake = new FakeCluster()
    fake.offsets = { [logPlace.earliestLocal]: 100, [logPlace.earliestPendingUpload]: 190, [logPlace.latest]: 200 }
    expect((await fake.drain({ wait: false })).json).toMatchObject({ bytes: 1.1 * logBytes })
  })

  test('shows the progress until the broker has no replicas, then suggests the next step', async () => {
    const fake = new FakeCluster()
    expect(await fake.drain()).toMatchObject({
      text: 'Broker 3 has no replicas left: stop it now, then run `gregor brokers remove 3`.',
      healthy: true
    })
    expect(fake.shown).toEqual([
      'Broker 3: 2 replicas left (2.0 KiB)',
      'Broker 3: 2 replicas left (1.7 KiB), 125 B/s, 14.0 s left',
      'Broker 3: 2 replicas left (1.5 KiB), 125 B/s, 12.0 s left',
      'Broker 3: 2 replicas left (1.2 KiB), 125 B/s, 10.0 s left',
      'Broker 3: 1 replica left (1000 B), 125 B/s, 8.0 s left',
      'Broker 3: 1 replica left (750 B), 125 B/s, 6.0 s left',
      'Broker 3: 1 replica left (500 B), 125 B/s, 4.0 s left',
      'Broker 3: 1 replica left (250 B), 125 B/s, 2.0 s left'
    ])
  })

  test('reports that the drain will keep running even after the command has been stopped', async () => {
    const fake = new FakeCluster()
    fake.onPause = () => fake.stopping.abort()
    const { text, healthy } = await fake.drain()
    expect(text).toMatch(
      /^The drain continues\. Run `gregor brokers drain 3` to see .*`gregor brokers undrain 3` to stop it\.$/
    )
    expect({ healthy, draining: fake.draining }).toEqual({ healthy: false, draining: true })
  })

  test('exits when another user stops the drain', async () => {
    const fake = new FakeCluster()
    fake.onPause = () => (fake.draining = false)
    expect(await fake.drain()).toMatchObject({ text: expect.stringContaining('its drain was stopped'), healthy: false })
  })

  test('does not report a stopped drain while the broker has yet to apply the change', async () => {
    const fake = new FakeCluster()
    fake.lagMs = 300
    expect(await fake.drain()).toMatchObject({ json: { state: 'drained' }, healthy: true })
  })

  test('starts a new drain right after an undrain that the broker applied late', async () => {
    const fake = new FakeCluster()
    fake.draining = true
    fake.lagMs = 300
    await undrainBroker.run(fake.session(), { id: 3 })
    await fake.drain({ wait: false })
    expect(fake.draining).toBe(true)
  })

  test.each([
    ['DrainBroker', drainBroker, false],
    ['UndrainBroker', undrainBroker, true]
  ])('audits %s as soon as the change is committed', async (name, change, wasDraining) => {
    const fake = new FakeCluster()
    fake.draining = wasDraining
    fake.lagMs = 300
    const audited: [string, number][] = []
    await change.run({ ...fake.session(), audit: ({ operation }) => audited.push([operation, fake.nowMs]) }, { id: 3 })
    expect(audited).toEqual([[name, 0]])
    expect(fake.nowMs).toBe(300)
  })

  test('stops waiting for a broker that never applies an undrain', async () => {
    const fake = new FakeCluster()
    fake.draining = true
    fake.lagMs = Number.MAX_SAFE_INTEGER
    expect(await undrainBroker.run(fake.session(), { id: 3 })).toEqual({ broker: 3, wasDraining: true })
    expect(fake.nowMs).toBe(10_000)
  })

  test('gives up when no replica can be moved, and explains why for each replica', async () => {
    const fake = new FakeCluster()
    fake.replicas = [[-1, 3], [3]]
    fake.moves = false
    const place = { topic: 't', partition: 1 }
    fake.stuck = [
      { ...place, broker: 3, text: 't-1 (9 B) does not fit on any other broker' },
      { ...place, broker: 2, text: 'the replica of another broker' }
    ]
    const { text, healthy } = await fake.drain()
    expect(text.split('\n').slice(1)).toEqual([
      '2 replicas cannot be moved now:',
      '- t-0 has no leader: `gregor why t-0` shows which broker must come back',
      '- t-1 (9 B) does not fit on any other broker',
      'The drain will continue automatically once these problems are fixed.'
    ])
    expect(healthy).toBe(false)
  })

  test('--dry-run does not claim that there is space if the disk usage of a broker is unknown', async () => {
    const fake = new FakeCluster()
    fake.warning = 'The disk usage of broker 2 is unknown.'
    expect(await fake.drain({ dryRun: true })).toMatchObject({
      text: 'The disk usage of broker 2 is unknown. The 2 replicas (2.0 KiB) on broker 3 may not fit on other brokers. Nothing was changed.',
      json: { replicas: 2, stuck: [], warning: fake.warning },
      healthy: true
    })
  })

  test.each([
    [{ 1: 1e9, 2: -1 }, 'The disk usage of broker 2 is unknown.'],
    [{ 1: 500, 2: 500 }, 'Other brokers have only 1000 B free.']
  ])('--dry-run does not trust old reports if the brokers now report %j', async (free, warning) => {
    const fake = new FakeCluster()
    fake.free = free
    expect((await fake.drain({ dryRun: true })).text).toBe(
      `${warning} The 2 replicas (2.0 KiB) on broker 3 may not fit on other brokers. Nothing was changed.`
    )
  })

  test('supports --dry-run and --json, and reports an error from the controller', async () => {
    const fake = new FakeCluster()
    expect((await fake.drain({ dryRun: true })).text).toBe(
      'Other brokers have space for the 2 replicas (2.0 KiB) on broker 3. Nothing was changed.'
    )
    expect(fake.draining).toBe(false)
    expect(await fake.drain({ json: true })).toMatchObject({
      json: { broker: 3, state: 'draining', replicas: 2, moving: 1, bytes: 1750, bytesPerSecond: 125, stuck: [] }
    })
    const refusing = new FakeCluster()
    refusing.refusal = 'Broker 3 cannot give away 1 of its replicas'
    await expect(refusing.drain()).rejects.toThrow(/^Broker 3 cannot give away 1 of its replicas$/)
  })
})
