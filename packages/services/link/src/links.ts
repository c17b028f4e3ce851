import * as s from '@gregor/admin/schema'
import { type BrokerId, NO_BROKER } from '@gregor/base'
import { KafkaError, unlessFailed } from '@gregor/client'
import { isReadOnly, linkManagerOf, type MetadataDelta, mirrorsOf } from '@gregor/metadata'
import type { ForwardWrites } from '@gregor/replication'
import { nodeCall, type NodeCall } from '@gregor/runtime/calls'
import { checkSource } from './commands/check-source.ts'
import { Commands } from './commands/commands.ts'
import { interrupted, type SourceCheck } from './commands/context.ts'
import type { CommandKind, LinkCommand, LinkResult } from './commands/types.ts'
import { Forwarder } from './forward/forwarder.ts'
import type { LinkContext, LinkPart, RecordCopier, StateCopier } from './parts.ts'
import type { LinkPorts } from './ports.ts'
import { RecordCopiers } from './records/record-copier.ts'
import type { Removed, Saved } from './records/core/removed.ts'
import { type PartitionReport, unlessSilent } from './reports.ts'
import type { SourceCallContext } from './served/source-call.ts'
import { sourceCalls } from './served/table.ts'
import type { SourceSettings } from './source.ts'
import { LinkStateCopier } from './state/state-copier.ts'

const common = { runsOn: 'named broker', permission: 'brokers', timeoutMs: 2000 } as const
const ofLink = s.object({ broker: s.integer(), link: s.string() })

/** All links of one broker. */
export class Links {
  readonly #context: LinkContext
  readonly #records: RecordCopier
  readonly #state: StateCopier
  readonly #forwarder: Forwarder
  readonly #commands: Commands
  readonly #parts: LinkPart[]
  readonly #onStop: () => void

  readonly #report = nodeCall({
    ...common,
    name: 'links.report',
    input: ofLink,
    result: s.array(s.opaque<PartitionReport>()),
    run: (_, { link }) => this.#forwarder.withWritesInFlight(this.#records.report(link))
  })

  readonly #offsetsAge = nodeCall({
    ...common,
    name: 'links.offsets-age',
    input: ofLink,
    result: s.nullable(s.number()),
    run: (_, { link }) => this.#state.report(link).offsetsAgeMs ?? null
  })

  readonly #checkSource = nodeCall({
    ...common,
    name: 'links.check-source',
    // Longer than the timeouts of a few connection attempts, so that the broker can report which address failed.
    timeoutMs: 45_000,
    input: s.object({ broker: s.integer(), link: s.opaque<SourceSettings>() }),
    result: s.opaque<SourceCheck>(),
    run: (_, { link }) => checkSource(this.#context, link)
  })

  readonly #saveRemoved = nodeCall({
    ...common,
    name: 'links.save-removed',
    // The leader continues after a timeout, and the next call waits for the same work.
    timeoutMs: 10_000,
    input: s.object({ broker: s.integer(), link: s.string(), removed: s.opaque<Removed>() }),
    result: s.opaque<Saved>(),
    run: (_, { link, removed }) => this.#records.saveRemoved(link, removed)
  })

  readonly #command = nodeCall({
    ...common,
    name: 'links.command',
    // Each command enforces its own time limit. This one only matters if the broker has stopped responding.
    timeoutMs: 600_000,
    input: s.object({ broker: s.integer(), command: s.opaque<LinkCommand>() }),
    result: s.opaque<LinkResult>(),
    run: (_, { command }) => this.#commands.run(command)
  })

  /** The calls that `Links` on other brokers, and in other clusters, make to this one. */
  readonly calls: readonly NodeCall<SourceCallContext>[]

  constructor(ports: LinkPorts, onStop: () => void = () => {}) {
    this.#context = {
      ...ports,
      partitionReports: (link) => this.#partitionReports(link),
      offsetsAgeMs: (link) => this.#offsetsAgeMs(link)
    }
    this.#records = new RecordCopiers(this.#context)
    this.#state = new LinkStateCopier(this.#context)
    this.#forwarder = new Forwarder(ports)
    this.#commands = new Commands({
      ...this.#context,
      state: this.#state,
      saveRemovedOn: (broker, link, removed) => ports.call(this.#saveRemoved, { broker, link, removed }),
      checkSourceOn: (broker, link) => ports.call(this.#checkSource, { broker, link })
    })
    this.#parts = [this.#commands, this.#records, this.#state, this.#forwarder]
    this.#onStop = onStop
    this.calls = [
      this.#report,
      this.#offsetsAge,
      this.#checkSource,
      this.#saveRemoved,
      this.#command,
      ...sourceCalls(this.#context)
    ]
  }

  apply(delta: MetadataDelta): void {
    for (const part of this.#parts) part.apply(delta)
  }

  readonly forwardWrites: ForwardWrites = (request) => this.#forwarder.forward(request)

  readonly linkedTopics: Forwarder['claimTopics'] = (creation) => this.#forwarder.claimTopics(creation)

  /** Runs a command on the broker that manages links. */
  async run<Kind extends CommandKind>(command: LinkCommand<Kind> & { readonly kind: Kind }): Promise<LinkResult<Kind>> {
    const { nodeId, image, call } = this.#context
    const broker = linkManagerOf(image)
    if (broker === undefined) return interrupted(new KafkaError('no broker is available to manage links'))
    const input = { broker, command: command as LinkCommand }
    const running =
      broker === nodeId ? this.#commands.run(input.command) : call(this.#command, input).catch(interrupted)
    return (await running) as LinkResult<Kind>
  }

  async stop(): Promise<void> {
    const stopping = Promise.all(this.#parts.map((part) => part.stop()))
    this.#onStop()
    await stopping
  }

  async #offsetsAgeMs(link: string): Promise<number | undefined> {
    const broker = linkManagerOf(this.#context.image)
    if (broker === undefined) return undefined
    return (await unlessFailed(this.#context.call(this.#offsetsAge, { broker, link }))) ?? undefined
  }

  async #partitionReports(link: string): Promise<PartitionReport[]> {
    const { image, call } = this.#context
    const leaders = new Set<BrokerId>()
    for (const { topicId } of mirrorsOf(image, link).filter(isReadOnly))
      for (const { leader } of image.topics.get(topicId)!.partitions) if (leader !== NO_BROKER) leaders.add(leader)
    const reportsOf = async (broker: BrokerId): Promise<PartitionReport[]> => {
      const reports = (await unlessSilent(call(this.#report, { broker, link }))) ?? []
      // A former leader keeps reporting the partition until it learns of the leader change.
      return reports.filter(
        ({ topicId, partition }) => image.topics.get(topicId)?.partitions[partition]?.leader === broker
      )
    }
    return (await Promise.all(Array.from(leaders, reportsOf))).flat()
  }
}
