import { asError, type BrokerId, NO_BROKER } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { isReadOnly, linkManagerOf, type MetadataDelta, mirrorsOf } from '@gregor/metadata'
import type { ForwardWrites } from '@gregor/replication'
import { checkSource } from './commands/check-source.ts'
import { Commands } from './commands/commands.ts'
import type { SourceCheck } from './commands/context.ts'
import type { CommandKind, LinkCommand, LinkResult } from './commands/types.ts'
import { Forwarder } from './forward/forwarder.ts'
import type { LinkContext, LinkPart, RecordCopier, StateCopier } from './parts.ts'
import type { LinkPorts } from './ports.ts'
import { RecordCopiers } from './records/record-copier.ts'
import type { PartitionReport } from './reports.ts'
import type { SourceSettings } from './source.ts'
import { LinkStateCopier } from './state/state-copier.ts'

/** A request from one broker to another. */
type Request =
  | { readonly kind: 'report'; readonly link: string }
  | { readonly kind: 'offsets-age'; readonly link: string }
  | { readonly kind: 'check-source'; readonly link: SourceSettings }
  | { readonly kind: 'command'; readonly command: LinkCommand }

interface Reply {
  readonly result?: unknown
  readonly error?: Pick<KafkaError, 'message' | 'code' | 'retriable'>
}

const REPORT_TIMEOUT_MS = 2000
/** Each command enforces its own time limit. This timeout only matters if a broker has stopped responding. */
const COMMAND_TIMEOUT_MS = 600_000

/** All links of one broker. */
export class Links {
  readonly #context: LinkContext
  readonly #records: RecordCopier
  readonly #state: StateCopier
  readonly #forwarder: Forwarder
  readonly #commands: Commands
  readonly #parts: LinkPart[]
  readonly #onStop: () => void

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
      checkSourceOn: (broker, link, timeoutMs) =>
        this.#ask(broker, { kind: 'check-source', link }, timeoutMs) as Promise<SourceCheck>
    })
    this.#parts = [this.#commands, this.#records, this.#state, this.#forwarder]
    this.#onStop = onStop
  }

  apply(delta: MetadataDelta): void {
    for (const part of this.#parts) part.apply(delta)
  }

  readonly forwardWrites: ForwardWrites = (request) => this.#forwarder.forward(request)

  /** Runs a command on the broker that manages links. Rejects with a KafkaError. */
  async run<Kind extends CommandKind>(command: LinkCommand<Kind> & { readonly kind: Kind }): Promise<LinkResult<Kind>> {
    const manager = linkManagerOf(this.#context.image)
    if (manager === undefined) throw new KafkaError('no broker is available to manage links')
    const request = { kind: 'command', command } as Request
    return (await this.#ask(manager, request, COMMAND_TIMEOUT_MS)) as LinkResult<Kind>
  }

  /** Handles a request from `Links` on another broker. */
  async serve(json: string): Promise<string> {
    const reply = await this.#handle(JSON.parse(json) as Request).then(
      (result): Reply => ({ result }),
      (error: unknown): Reply => {
        if (!(error instanceof KafkaError)) throw error
        return { error: { message: error.message, code: error.code, retriable: error.retriable } }
      }
    )
    return JSON.stringify(reply)
  }

  async stop(): Promise<void> {
    const stopping = Promise.all(this.#parts.map((part) => part.stop()))
    this.#onStop()
    await stopping
  }

  async #handle(request: Request): Promise<unknown> {
    if (request.kind === 'report') return this.#forwarder.withWritesInFlight(this.#records.report(request.link))
    if (request.kind === 'offsets-age') return this.#state.report(request.link).offsetsAgeMs
    if (request.kind === 'check-source') return checkSource(this.#context, request.link)
    if (request.kind === 'command') return this.#commands.run(request.command)
    throw new KafkaError('this broker does not support the command', { retriable: false })
  }

  async #ask(broker: BrokerId, request: Request, timeoutMs: number): Promise<unknown> {
    const { nodeId, askBroker } = this.#context
    if (broker === nodeId) return this.#handle(request)
    const json = await askBroker(broker, JSON.stringify(request), timeoutMs).catch((cause: unknown) => {
      throw new KafkaError(`broker ${broker} did not respond: ${asError(cause).message}`, { cause })
    })
    const { result, error } = JSON.parse(json) as Reply
    if (error !== undefined) throw new KafkaError(error.message, error)
    return result
  }

  async #offsetsAgeMs(link: string): Promise<number | undefined> {
    const manager = linkManagerOf(this.#context.image)
    if (manager === undefined) return undefined
    const asked = this.#ask(manager, { kind: 'offsets-age', link }, REPORT_TIMEOUT_MS)
    return (await asked.catch(() => undefined)) as number | undefined
  }

  async #partitionReports(link: string): Promise<PartitionReport[]> {
    const { image } = this.#context
    const leaders = new Set<BrokerId>()
    for (const { topicId } of mirrorsOf(image, link).filter(isReadOnly))
      for (const { leader } of image.topics.get(topicId)!.partitions) if (leader !== NO_BROKER) leaders.add(leader)
    const reportsOf = async (broker: BrokerId): Promise<PartitionReport[]> => {
      const reports = await this.#ask(broker, { kind: 'report', link }, REPORT_TIMEOUT_MS).catch(() => [])
      // A former leader keeps reporting the partition until it learns of the leader change.
      return (reports as PartitionReport[]).filter(
        ({ topicId, partition }) => image.topics.get(topicId)?.partitions[partition]?.leader === broker
      )
    }
    return (await Promise.all(Array.from(leaders, reportsOf))).flat()
  }
}
