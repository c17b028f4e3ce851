import { setImmediate as nextTurn } from 'node:timers/promises'
import { BrokerId, silentLogger, TopicId } from '@gregor/base'
import { type Connection, KafkaError } from '@gregor/client'
import { AclOperation, isReadOnly, type Link, type LinkChange } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { changeLinks } from '../../../../broker/controller/src/core/links/change-links.ts'
import { CoreHarness } from '../../../../broker/controller/test/support/core-harness.ts'
import { Commands } from '../../src/commands/commands.ts'
import type { CommandContext } from '../../src/commands/context.ts'
import { namedMirrors } from '../../src/commands/mirrors.ts'
import type { LinkCommand, LinkResult } from '../../src/commands/types.ts'
import type { PartitionReport, SyncReport } from '../../src/reports.ts'
import { linkWith } from './state.ts'

const topics = ['orders', 'payments']
const idOf = (topic: string): TopicId => TopicId(topic.padEnd(21, '0') + 'A')
const never = new Promise<never>(() => {})
const allowAll = { principal: 'User:*', host: '*', operation: AclOperation.all, permissionType: 3 }

/** A real controller with link `dr`, whose two mirrors have one partition each. The source and the leaders are scripted. */
export class CommandWorld {
  readonly time = new ManualTime()
  readonly controller = new CoreHarness()
  /** The topics on which the source denies Write. */
  readonly fences = new Set<string>()
  syncProblems: SyncReport['problems'] = []
  differences: SyncReport['differences'] = []
  /** Called for each extra round of the link's tasks. */
  onRound: (kind: 'final' | 'ordinary') => void = () => {}
  sourceTopics = topics
  sourceGroups: string[] = []
  sourceEnd: (topic: string) => number = () => 5
  /** The topic that has a new id at the source. */
  recreatedTopic: string | undefined
  hasAuthorizer = true
  source: 'up' | 'down' | 'hung' = 'up'
  /** The resource name in the source's ACL. Apart from fences, the source has no other ACLs. */
  allowedTopics = '*'
  /** Changes a leader's report. Returns undefined if the partition has no leader. */
  report: (report: PartitionReport) => PartitionReport | undefined = (report) => report
  /** Decides what happens after the controller has committed a change. */
  afterChange: (change: LinkChange) => 'respond' | 'lose the response' | 'kill the manager' = () => 'respond'
  #commands: Commands

  constructor(fields: Partial<Link> = {}) {
    this.controller.up(1, 2, 3)
    this.#apply({ kind: 'create-link', link: linkWith(fields) })
    for (const name of topics) this.addMirror(name)
    this.#commands = this.#startManager()
  }

  addMirror(name: string): void {
    const topic = { name, sourceTopicId: idOf(name), partitions: 1, configs: {} }
    this.#apply({ kind: 'add-mirror', link: 'dr', topic })
  }

  get states(): string[] {
    return namedMirrors(this.controller, 'dr').map(({ state }) => state)
  }

  get link(): Link {
    return this.controller.image.links.get('dr')!
  }

  /** Returns undefined if the manager was killed. */
  async run(command: Partial<LinkCommand>): Promise<LinkResult | undefined> {
    const manager = this.#commands
    const outcome: LinkResult[] = []
    const running = manager.run({ name: 'dr', ...command } as LinkCommand).then((result) => outcome.push(result))
    const failures: unknown[] = []
    running.catch((error: unknown) => failures.push(error))
    while (outcome.length + failures.length === 0 && this.#commands === manager) await this.pass(50)
    if (failures.length > 0) await running
    return outcome[0]
  }

  async pass(durationMs: number): Promise<void> {
    for (let leftMs = durationMs; leftMs > 0; leftMs -= 50) {
      await nextTurn()
      this.time.advance(50)
    }
  }

  #apply(change: LinkChange): void {
    const refusal = this.controller.ask(changeLinks(change))
    if (refusal !== undefined) throw new KafkaError(refusal.message, { code: refusal.code })
  }

  #startManager(): Commands {
    const context = {
      nodeId: BrokerId(1),
      image: this.controller.image,
      clock: this.time,
      scheduler: this.time,
      logger: silentLogger,
      local: {
        cluster: { broker: async () => ({ request: async () => ({ results: [{ errorCode: 0, configs: [] }] }) }) }
      },
      dialSource: () => Promise.resolve((address: object) => Promise.resolve(this.#connection(address))),
      checkSourceOn: () => Promise.resolve({ clusterId: 'source' }),
      partitionReports: async () => this.#reports(),
      state: {
        report: () => ({
          contactAgeMs: 0,
          copiedGroups: 0,
          localGroups: [],
          missingUsers: [],
          differences: this.differences,
          problems: this.syncProblems
        }),
        copyNow: async () => this.onRound('final'),
        handOverGroups: () => Promise.resolve([]),
        refresh: async () => this.onRound('ordinary')
      },
      change: async (change: LinkChange) => {
        this.#apply(change)
        const fate = this.afterChange(change)
        if (fate === 'lose the response') throw new KafkaError('the controller did not respond')
        if (fate === 'respond') return
        void this.#commands.stop()
        this.#commands = this.#startManager()
        await never
      }
    }
    return new Commands(context as unknown as CommandContext)
  }

  #reports(): PartitionReport[] {
    return namedMirrors(this.controller, 'dr')
      .filter(isReadOnly)
      .flatMap((mirror) => {
        const { topic, topicId } = mirror
        const state = mirror.state === 'copying' && this.link.state === 'paused' ? 'paused' : mirror.state
        const end = this.sourceEnd(topic)
        const offsets = { endOffset: end, committedOffset: end, stableOffset: end, sourceEndOffset: end }
        const rest = {
          sourceEpoch: 3,
          isVerified: true,
          recoveryPointMs: 250,
          openTransactions: []
        }
        return this.report({ topic, topicId, state, partition: 0, ...offsets, ...rest }) ?? []
      })
  }

  #connection(address: object): Connection {
    const request = async ({ name }: { name: string }, message: never) => {
      if (this.source === 'hung') await never
      if (this.source === 'down') throw new KafkaError('the connection was refused')
      const respond = this.#responses[name]
      if (respond === undefined) throw new KafkaError(`the source does not support ${name}`, { retriable: false })
      return respond(message)
    }
    const served = new Map([[FetchApi.key, { min: 0, max: 12 }]])
    return { address, served, open: true, request, close: () => {} } as unknown as Connection
  }

  readonly #responses: Readonly<Record<string, (message: never) => object>> = {
    Metadata: ({ topics: named }: { topics: { name: string }[] | null }) => ({
      clusterId: 'source',
      clusterAuthorizedOperations: 1 << AclOperation.alter,
      brokers: [{ nodeId: 1, host: 'source', port: 9092 }],
      topics: (named?.map(({ name }) => name) ?? this.sourceTopics).map((name) => ({
        name,
        topicId: idOf(name === this.recreatedTopic ? 'recreated' : name),
        topicAuthorizedOperations: (1 << AclOperation.read) | (1 << AclOperation.describeConfigs),
        errorCode: 0,
        partitions: [{ partitionIndex: 0, leaderId: 1, errorCode: 0 }]
      }))
    }),
    ListOffsets: ({ topics: named }: { topics: { name: string }[] }) => ({
      topics: named.map(({ name }) => ({
        name,
        partitions: [{ partitionIndex: 0, errorCode: 0, offset: this.sourceEnd(name) }]
      }))
    }),
    ListGroups: () => ({ errorCode: 0, groups: this.sourceGroups.map((groupId) => ({ groupId })) }),
    DescribeConfigs: () => ({ results: [] }),
    DescribeAcls: () => ({
      errorCode: this.hasAuthorizer ? 0 : ErrorCode.SECURITY_DISABLED,
      resources: [
        { resourceType: 2, patternType: 3, resourceName: this.allowedTopics, acls: [allowAll] },
        ...Array.from(this.fences, (resourceName) => ({
          resourceType: 2,
          patternType: 3,
          resourceName,
          acls: [{ ...allowAll, operation: AclOperation.write, permissionType: 2 }]
        }))
      ]
    }),
    CreateAcls: ({ creations }: { creations: { resourceName: string }[] }) => {
      for (const { resourceName } of creations) this.fences.add(resourceName)
      return { results: [] }
    },
    DeleteAcls: ({ filters }: { filters: { resourceNameFilter: string }[] }) => {
      for (const { resourceNameFilter } of filters) this.fences.delete(resourceNameFilter)
      return { filterResults: [] }
    }
  }
}

export const refusedWith = (...codes: string[]) => ({ problems: codes.map((code) => ({ code })) })
