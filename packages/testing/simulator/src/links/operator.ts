import type { LinkStatus, Refusal } from '@gregor/admin/links'
import { addressText } from '@gregor/base'
import { partitionText } from '@gregor/client'
import type { CommandKind, LinkCommand, LinkResult, LinkResults } from '@gregor/link'
import type { MirrorState } from '@gregor/metadata'
import { Violation } from '../types.ts'
import type { SimCluster } from '../world/sim-cluster.ts'
import type { Clients } from './clients/all-clients.ts'
import type { ClientLoop, Scene } from './clients/client-loop.ts'
import { managerOf } from './link-faults.ts'
import { LINK_NAME as name } from './topics.ts'
import { addressesOf } from './two-clusters.ts'

const RETRY_MS = 400
/** A promotion always requires the source's end offsets to stay unchanged for longer than this. */
const QUIET_MS = 300

const isRefusal = (result: LinkResult): result is Refusal => 'refusal' in result

/** Runs the link's commands, moves the clients, and records the link's reported guarantees in the ledger. */
export class Operator {
  /** Why a command was last rejected. This is included in the error message if the run stalls. */
  lastRefusal = ''
  readonly #scene: Scene
  /** For each topic, the latest recovery point that was reported in this term, as a timestamp. */
  #completeUntilMs = new Map<string, number>()
  readonly #enteredMs = new Map<MirrorState, number>()
  /** The time at which the last client stopped using the source directly. */
  #quietSinceMs = Infinity

  constructor(scene: Scene) {
    this.#scene = scene
  }

  get primary(): SimCluster {
    return this.#scene.world.clusters[this.#scene.ledger.term % 2]!
  }

  get standby(): SimCluster {
    return this.#scene.world.clusters[(this.#scene.ledger.term + 1) % 2]!
  }

  /** Called when the mirrors have entered a state. The next term begins when the mirrors become writable. */
  entered(state: MirrorState): void {
    const { world, ledger } = this.#scene
    this.#enteredMs.set(state, world.nowMs)
    if (state !== 'promoted' && state !== 'failed-over') return
    const kind = state === 'promoted' ? 'promote' : 'failover'
    const completeUntilMs = this.#completeUntilMs
    // A promotion reads the source's end offsets again after it has closed the mirrors.
    if (kind === 'promote') {
      const closedMs = this.#enteredMs.get('closing') ?? 0
      for (const topic of world.draw.topics) completeUntilMs.set(topic.name, closedMs)
      this.#requireQuietSource(closedMs)
    }
    const isClean = kind === 'promote' && this.#quietSinceMs <= (this.#enteredMs.get('promoting') ?? 0)
    ledger.switches.push({ kind, isClean, completeUntilMs })
    world.count(isClean ? 'cleanPromotions' : `${kind}s`)
    this.#completeUntilMs = new Map()
    this.#quietSinceMs = Infinity
  }

  async create(): Promise<void> {
    const { forwardsWrites, bytesPerSecond } = this.#scene.world.draw
    const settings = { bootstrap: addressesOf(this.primary).map(addressText), forwardsWrites, bytesPerSecond }
    await this.#insist(this.standby, { kind: 'create', name, ...settings }, async ({ problems }) =>
      problems.some(({ code }) => code === 'link-exists')
    )
  }

  /** Reads the link's status, and notes the recovery points that it shows. */
  async status(cluster = this.standby): Promise<LinkStatus | undefined> {
    const { world, ledger } = this.#scene
    const [askedMs, { term }] = [world.nowMs, ledger]
    const result = await this.#run(cluster, { kind: 'status', name })
    const link = result === undefined || isRefusal(result) ? undefined : result.links[0]
    if (term !== ledger.term || cluster !== this.standby) return link
    for (const { topic, recoveryPointSeconds: seconds } of link?.mirrors ?? [])
      // Skip the compacted mirror, because it may later be emptied and re-copied.
      if (seconds !== null && topic !== 'compacted') raise(this.#completeUntilMs, topic, askedMs - seconds * 1_000)
    return link
  }

  /**
   * Promotes the mirrors. Some runs deliberately stop the clients late, to test that the promotion detects their
   * writes.
   */
  async promote({ all, forwardable }: Clients, wasTested: boolean): Promise<void> {
    const { world, ledger } = this.#scene
    const { standby } = this
    const { term } = ledger
    const direct = all.filter((client) => !forwardable.includes(client) || client.term === term)
    const stopping = (async (): Promise<void> => {
      await world.sleep(world.random.chance(0.3) ? world.random.between(0, 4_000) : 0)
      await this.pause(direct)
      await world.until(() => all.every(({ busyIn }) => busyIn !== term))
      if (ledger.term === term) this.#quietSinceMs = world.nowMs
    })()
    await Promise.race([stopping, world.sleep(world.random.pick([0, 5_000, 5_000])!)])
    // The source's new topic `recreated` is left behind on purpose. Any other difference stalls the run.
    const accept = ['topic-exists', ...(wasTested ? ['group-offsets-differ'] : [])]
    await this.#insist(standby, { kind: 'promote', name, waitMs: 6_000, accept }, async ({ problems }) => {
      const isRecreated = problems.some(({ message }) => message.includes('recreated'))
      if (isRecreated) await this.#run(standby, { kind: 'failover', name, topics: ['recreated'], confirmed: true })
      return false
    })
    await stopping
    this.#requireSwitched(term, 'promote')
  }

  async failOver(): Promise<void> {
    const { world, ledger } = this.#scene
    const { standby } = this
    const { term } = ledger
    const askedMs = world.nowMs
    const { cut, removed, transactions, unproven } = (await this.#insist(standby, {
      kind: 'failover',
      name,
      confirmed: true
    }))!
    if (removed.length > 0) world.count(`${cut} cuts with removals`)
    const named = transactions.filter(({ committedIn }) => committedIn.length > 0).length + unproven.length
    ledger.unproven.push(...unproven.map((place) => ({ name: partitionText(place), offset: place.offset, term })))
    if (named > 0) world.count('failovers with doubts')
    this.#requireSwitched(term, 'failover')
    let link: LinkStatus | undefined
    while ((link = await this.status(standby)) === undefined || link.state !== 'ended') await world.sleep(RETRY_MS)
    for (const { topic, lostSeconds } of link.mirrors)
      if (lostSeconds !== null) raise(ledger.switches[term]!.completeUntilMs, topic, askedMs - lostSeconds * 1_000)
  }

  /** Waits until the consumer's session at the old source has expired, as the dry run advises. */
  async reverseLink(): Promise<void> {
    const { world } = this.#scene
    const command = { kind: 'reverse', name, bootstrap: addressesOf(this.primary).map(addressText) } as const
    const hasMembers = async (): Promise<boolean> => {
      const result = await this.#insist(this.standby, { ...command, dryRun: true })
      return result!.warnings.some(({ code }) => code === 'groups-have-members')
    }
    while (await hasMembers()) await world.sleep(1_000)
    await this.#insist(this.standby, command)
    world.count('reverses')
  }

  async pause(clients: readonly ClientLoop[]): Promise<void> {
    for (const client of clients) client.isPaused = true
    await this.#scene.world.until(() => clients.every(({ busyIn }) => busyIn === undefined))
  }

  /** Points the clients at the primary cluster, and waits until they have left the other cluster. */
  async move(clients: readonly ClientLoop[]): Promise<void> {
    const { world, ledger } = this.#scene
    for (const client of clients) Object.assign(client, { term: ledger.term, isPaused: false })
    await world.until(() => clients.every(({ busyIn = ledger.term }) => busyIn === ledger.term))
  }

  /** K2: a promotion does not close the mirrors while producers are writing to the source. */
  #requireQuietSource(closedMs: number): void {
    const late = this.#scene.ledger.sent.find(
      ({ sentMs, ack }) => sentMs > closedMs - QUIET_MS && ack !== undefined && ack.atMs < closedMs
    )
    if (late === undefined) return
    const ageMs = Math.round(closedMs - late.ack!.atMs)
    throw new Violation('K2', `a promotion closed the mirrors ${ageMs} ms after the source had acknowledged ${late.id}`)
  }

  #requireSwitched(term: number, command: string): void {
    if (this.#scene.ledger.term === term + 1) return
    throw new Violation('K7', `${command} has reported success, but the topics are not writable`)
  }

  /** Repeats a command until it succeeds, or until `onRefusal` returns true. */
  async #insist<Kind extends CommandKind>(
    cluster: SimCluster,
    command: LinkCommand<Kind> & { readonly kind: Kind },
    onRefusal = async (_refusal: Refusal): Promise<boolean> => false
  ): Promise<LinkResults[Kind] | undefined> {
    const { world } = this.#scene
    for (; ; await world.sleep(RETRY_MS)) {
      const result = await this.#run<Kind>(cluster, command)
      if (result === undefined) continue
      if (!isRefusal(result)) {
        world.note(`operator: ${command.kind} has succeeded`)
        return result
      }
      this.lastRefusal = result.problems.map(({ code, message }) => `${code}: ${message}`).join('; ')
      world.note(`operator: ${command.kind} was refused: ${this.lastRefusal}`)
      world.count('refusals')
      if (await onRefusal(result)) return undefined
    }
  }

  /** Returns undefined if no broker manages links, or if that broker dies before it responds. */
  async #run<Kind extends CommandKind>(
    cluster: SimCluster,
    command: LinkCommand<Kind> & { readonly kind: Kind }
  ): Promise<LinkResults[Kind] | Refusal | undefined> {
    const { running, process } = managerOf(cluster) ?? {}
    if (running?.readiness.ready !== true || process?.frozen !== false) return undefined
    let outcome: { readonly result: LinkResult<Kind> | undefined } | undefined
    const finish = (result: LinkResult<Kind> | undefined): void => void (outcome = { result })
    this.#scene.world.spawn(running.links.run<Kind>(command).then(finish))
    await this.#scene.world.until(() => outcome !== undefined || process.dead)
    return outcome?.result
  }
}

function raise(times: Map<string, number>, topic: string, atMs: number): void {
  times.set(topic, Math.max(times.get(topic) ?? 0, atMs))
}
