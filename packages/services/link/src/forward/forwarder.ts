import { groupBy, within, ZERO_TOPIC_ID } from '@gregor/base'
import { partitionText, unlessFailed } from '@gregor/client'
import { forwardingOf, type Link, mirrorsOf } from '@gregor/metadata'
import {
  attributesOf,
  BATCH_HEADER_BYTES,
  ErrorCode,
  errorInfo,
  isTransactional,
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'
import type { AppendEntry, AppendOutcome, ForwardWrites } from '@gregor/replication'
import type { LinkPart } from '../parts.ts'
import type { LinkPorts } from '../ports.ts'
import type { PartitionReport } from '../reports.ts'
import { hasSameSource } from '../source.ts'
import { creationFailure, type CreationResult, linkOwningName, type TopicCreation } from './new-topics.ts'
import { failure } from './outcomes.ts'
import { ProducerGate } from './producer-gate.ts'
import { SourceWriter } from './source-writer.ts'
import type { Write } from './write.ts'

/** A Kafka broker serves one request at a time on each connection, so clients are spread over several connections. */
const LANES = 8
/** How long a Metadata response waits for a source. */
const CREATION_MS = 2000

interface Client {
  readonly lane: number
  /** Resolves when the client's next request may be sent to the source. */
  turn: Promise<void>
}

/** Passes the batches that producers write to a mirror on to the link's source, and holds them during a promotion. */
export class Forwarder implements LinkPart {
  readonly #ports: LinkPorts
  readonly #gate: ProducerGate
  readonly #writers = new Map<string, SourceWriter>()
  readonly #clients = new WeakMap<object, Client>()
  readonly #inFlight = new Set<Write>()
  /** Each function is called after every metadata change. */
  readonly #held = new Set<() => void>()
  #clientCount = 0
  #isStopped = false

  constructor(ports: LinkPorts) {
    this.#ports = ports
    this.#gate = new ProducerGate(ports)
  }

  readonly forward: ForwardWrites = async ({ client, entries, timeoutMs }) => {
    if (entries.some((entry) => this.#isHeld(entry))) await this.#hold(entries, timeoutMs)
    const writes: Write[] = []
    const outcomes = entries.map((entry) => {
      const mirror = forwardingOf(this.#ports.image, entry.topicId)
      if (mirror === undefined) return undefined
      const refusal = this.#refusal(entry, mirror.link)
      if (refusal !== undefined) return Promise.resolve(this.#reported(entry, refusal))
      const write = this.#start(entry, mirror.link)
      writes.push(write)
      return write.outcome
    })
    if (writes.length > 0) this.#enqueue(client, writes, timeoutMs)
    return outcomes
  }

  /** Asks the sources to create the new topics that match their links. Returns a result for each of those topics. */
  async claimTopics(creation: TopicCreation): Promise<CreationResult[]> {
    const claimed = groupBy(creation.topics, ({ name }) => linkOwningName(this.#ports.image, name))
    const results = Array.from(claimed, ([link, topics]) =>
      link === undefined ? Promise.resolve([]) : this.#createAtSource(link, { ...creation, topics })
    )
    return (await Promise.all(results)).flat()
  }

  async #createAtSource(link: Link, creation: TopicCreation): Promise<CreationResult[]> {
    const { image, scheduler } = this.#ports
    const failed = (name: string, errorCode: number, reason: string): CreationResult => ({
      name,
      topicId: ZERO_TOPIC_ID,
      configs: [],
      errorCode,
      errorMessage: creationFailure(link, name, reason)
    })
    // A promotion would leave the new topic behind.
    const isClosing =
      this.#isStopped || mirrorsOf(image, link.name).some(({ state }) => state === 'promoting' || state === 'closing')
    const names = creation.topics.map(({ name }) => name)
    if (creation.isAutomatic === true) {
      const creating = isClosing ? undefined : unlessFailed(this.#writerOf(link.name).createOnFirstUse(names))
      const created = (creating && (await within(scheduler, CREATION_MS, creating))) ?? []
      // A client keeps asking for a topic that is created on first use, until its mirror exists.
      return names.map((name) =>
        created.includes(name)
          ? failed(name, ErrorCode.LEADER_NOT_AVAILABLE, 'it has done so')
          : failed(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'it has not done so')
      )
    }
    const topics = creation.topics.filter(({ assignments }) => assignments.length === 0)
    const isAsked = !isClosing && topics.length > 0
    const results = isAsked ? await unlessFailed(this.#writerOf(link.name).create({ ...creation, topics })) : []
    const resultOf = new Map(results?.map((result) => [result.name, result]))
    return creation.topics.map(({ name, assignments }) => {
      if (assignments.length > 0)
        return failed(name, ErrorCode.POLICY_VIOLATION, "the request assigns replicas to this cluster's brokers")
      const result = resultOf.get(name)
      if (result === undefined)
        return failed(
          name,
          ErrorCode.REQUEST_TIMED_OUT,
          isClosing ? 'try again after the promotion' : 'it did not respond'
        )
      const { errorCode, errorMessage } = result
      if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return result
      const isDenied = errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED
      const reason = isDenied ? "the link's user lacks Create there" : (errorMessage ?? errorInfo(errorCode).message)
      return failed(name, errorCode, reason.replace(/\.$/, ''))
    })
  }

  /**
   * Adds to each report the number of forwarded batches that may still be appended at the source and then be
   * acknowledged.
   */
  withWritesInFlight(reports: readonly PartitionReport[]): readonly PartitionReport[] {
    const writes = groupBy([...this.#inFlight], partitionText)
    return reports.map((report) => ({ ...report, forwardsInFlight: writes.get(partitionText(report))?.length ?? 0 }))
  }

  apply(): void {
    // A failover must not leave producers waiting for a source that is gone.
    for (const write of this.#inFlight) if (!this.#mayAcknowledge(write.entry)) write.settle(interrupted)
    for (const check of this.#held) check()
    for (const [name, writer] of this.#writers) {
      const link = this.#ports.image.links.get(name)
      const isCurrent = link !== undefined && hasSameSource(link, writer.link)
      if (isCurrent && link.forwardsWrites && link.state !== 'ended' && !this.#isStopped) continue
      this.#writers.delete(name)
      writer.close()
    }
  }

  stop(): Promise<void> {
    this.#isStopped = true
    this.apply()
    return Promise.resolve()
  }

  #leads({ topicId, partition }: AppendEntry): boolean {
    return !this.#isStopped && this.#ports.replicas.ledLog(topicId, partition).ok
  }

  #isHeld(entry: AppendEntry): boolean {
    const state = forwardingOf(this.#ports.image, entry.topicId)?.state
    return (state === 'promoting' || state === 'closing') && this.#leads(entry)
  }

  async #hold(entries: readonly AppendEntry[], timeoutMs: number): Promise<void> {
    let check!: () => void
    const released = new Promise<void>((resolve) => {
      check = () => entries.some((entry) => this.#isHeld(entry)) || resolve()
    })
    this.#held.add(check)
    await within(this.#ports.scheduler, timeoutMs, released)
    this.#held.delete(check)
  }

  /**
   * A promotion asks only the current leader about in-flight writes. A write could therefore be missing from the
   * promoted topic if it were acknowledged by a former leader, or after the mirror was closed.
   */
  #mayAcknowledge(entry: AppendEntry): boolean {
    const { image, replicas } = this.#ports
    const state = forwardingOf(image, entry.topicId)?.state
    return state !== undefined && state !== 'closing' && this.#leads(entry) && replicas.isolation() !== 'cut-off'
  }

  #refusal(entry: AppendEntry, link: string): AppendOutcome | undefined {
    const { records } = entry
    if (this.#isHeld(entry)) return failure(ErrorCode.NOT_ENOUGH_REPLICAS, `Link ${link} is still promoting the topic`)
    if (!this.#mayAcknowledge(entry)) return failure(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    if (records.length < BATCH_HEADER_BYTES || magicOf(records) !== MAGIC_V2)
      return failure(ErrorCode.INVALID_RECORD, 'The batch is too short, or has a format from before Kafka 0.11')
    if (!isTransactional(attributesOf(records))) return undefined
    return failure(
      ErrorCode.POLICY_VIOLATION,
      `Link ${link} cannot forward transactions. Keep this producer at the link's source until you run \`gregor link promote ${link}\``
    )
  }

  #start(entry: AppendEntry, link: string): Write {
    let resolve!: (outcome: AppendOutcome) => void
    const write: Write = {
      link,
      entry,
      topic: this.#ports.image.topics.get(entry.topicId)!.name,
      partition: entry.partition,
      outcome: new Promise((settled) => (resolve = settled)),
      isSettled: false,
      settle: (outcome) => {
        if (write.isSettled) return
        write.isSettled = true
        this.#inFlight.delete(write)
        resolve(this.#reported(entry, this.#mayAcknowledge(entry) ? outcome : interrupted))
      }
    }
    this.#inFlight.add(write)
    return write
  }

  /**
   * After a promotion, the retry of a failed batch may be appended locally. Later batches must not overtake that retry.
   */
  #reported(entry: AppendEntry, outcome: AppendOutcome): AppendOutcome {
    const { errorCode } = outcome
    if (errorCode !== ErrorCode.NONE && errorInfo(errorCode).retriable) this.#ports.replicas.postpone(entry)
    return outcome
  }

  #enqueue(connection: object, writes: readonly Write[], timeoutMs: number): void {
    const client = this.#clients.get(connection) ?? { lane: this.#clientCount++ % LANES, turn: Promise.resolve() }
    this.#clients.set(connection, client)
    client.turn = client.turn.then(() => this.#send(writes, client.lane, timeoutMs))
  }

  async #send(queued: readonly Write[], lane: number, timeoutMs: number): Promise<void> {
    const waits: Promise<void>[] = []
    const writes = queued.filter(({ entry, isSettled, settle, outcome }) => {
      if (isSettled) return false
      const refusal = this.#gate.refusal(entry)
      if (refusal !== undefined) settle(refusal)
      else if (this.#gate.isFirst(entry)) waits.push(outcome.then((result) => this.#gate.noteOutcome(entry, result)))
      return refusal === undefined
    })
    for (const [link, group] of groupBy(writes, (write) => write.link))
      waits.push(this.#writerOf(link).send(group, lane, timeoutMs))
    await Promise.all(waits)
  }

  #writerOf(name: string): SourceWriter {
    const writer = this.#writers.get(name) ?? new SourceWriter(this.#ports, this.#ports.image.links.get(name)!)
    this.#writers.set(name, writer)
    return writer
  }
}

/**
 * The batch may have been appended at the source. If an idempotent producer retries, the duplicate is detected by its
 * sequence number.
 */
const interrupted = failure(ErrorCode.REQUEST_TIMED_OUT, 'This broker stopped forwarding while the batch was in flight')
