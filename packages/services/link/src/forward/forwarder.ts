import { groupBy, within } from '@gregor/base'
import { partitionText, unlessFailed } from '@gregor/client'
import { forwardingOf, mirrorsOf } from '@gregor/metadata'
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
import { creationRefusal, linkOwningName } from './new-topics.ts'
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

  /** Returns the new topics that only a source may create. If `isAutomatic`, asks the source to create them. */
  async claimTopics(names: readonly string[], { isAutomatic }: { readonly isAutomatic: boolean }) {
    const { image, scheduler } = this.#ports
    const claimed = names.flatMap((name) => {
      const link = linkOwningName(image, name)
      return link === undefined ? [] : { name, link }
    })
    const created = new Set<string>()
    for (const [link, topics] of groupBy(isAutomatic ? claimed : [], (one) => one.link.name)) {
      // A promotion would leave the new topic behind. The client asks again.
      if (mirrorsOf(image, link).some(({ state }) => state === 'promoting' || state === 'closing')) continue
      if (this.#isStopped || image.links.get(link) === undefined) continue
      const creating = unlessFailed(this.#writerOf(link).createOnFirstUse(topics.map(({ name }) => name)))
      for (const name of (await within(scheduler, CREATION_MS, creating)) ?? []) created.add(name)
    }
    return claimed.map(({ name, link }) => ({
      name,
      reason: creationRefusal(link, name),
      isCreated: created.has(name)
    }))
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
