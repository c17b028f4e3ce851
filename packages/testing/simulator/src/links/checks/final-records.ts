import { groupBy } from '@gregor/base'
import { partitionText } from '@gregor/client'
import { Violation } from '../../types.ts'
import { idOf, type Ledger, type Sent } from '../ledger.ts'
import type { ReadLog } from './read-log.ts'

/** What the clusters contain at the end of a run. */
export interface Outcome {
  /** The logs of the cluster that is the primary at the end of the run. */
  readonly logs: readonly ReadLog[]
  /** The ids of the records in the `.diverged` topics of both clusters. */
  readonly diverged: ReadonlySet<string>
  /** Whether the link has reported that it may have missed tombstones or markers. */
  readonly missedTombstones: boolean
}

const describe = ({ id, ack, ...place }: Sent): string =>
  `${id} of ${partitionText(place)}${ack ? `, acknowledged at offset ${ack.offset} in term ${ack.term} at ${Math.round(ack.atMs)} ms,` : ''}`

/** Checks the final logs against the responses that the clients have received. */
export class FinalRecords {
  readonly #ledger: Ledger
  readonly #outcome: Outcome
  readonly #offsets: ReadonlyMap<string, readonly { readonly offset: number }[]>
  readonly #visible: ReadonlySet<string>

  constructor(ledger: Ledger, outcome: Outcome) {
    this.#ledger = ledger
    this.#outcome = outcome
    this.#offsets = groupBy(
      outcome.logs.flatMap(({ records }) => records),
      idOf
    )
    this.#visible = new Set(outcome.logs.flatMap(({ visible }) => visible.map(idOf)))
  }

  checkProducers(): void {
    for (const sent of this.#ledger.sent) {
      const places = this.#offsets.get(sent.id)?.map(({ offset }) => offset) ?? []
      if (places.length > 1) throw new Violation('K2', `${describe(sent)} is at the offsets ${places.join(' and ')}`)
      if (sent.transaction?.outcome === 'open' && this.#visible.has(sent.id) && !this.#isExcused(sent))
        throw new Violation('K2', `${describe(sent)} is visible, but its transaction was never committed`)
      if (!this.#mayBeGone(sent)) this.#checkAcknowledged(sent, places[0])
    }
    const lost = this.#ledger.mirrored
      .get('unclean')
      ?.find((id) => !this.#offsets.has(id) && !this.#outcome.diverged.has(id))
    if (lost !== undefined)
      throw new Violation('K6', `${lost} was truncated from the mirror of unclean-0 without being saved`)
  }

  /**
   * K9: a reader gets all of a transaction or nothing, so the bank's balances add up. Compaction may hide a part.
   * Returns the number of torn transactions that a failover has listed as unproven.
   */
  checkTransactions(): number {
    let listed = 0
    const parts = this.#ledger.sent.filter(
      ({ transaction, topic }) => transaction !== undefined && topic !== 'compacted'
    )
    for (const records of groupBy(parts, ({ transaction }) => transaction).values()) {
      const [shown, hidden] = [true, false].map((wanted) => records.find(({ id }) => this.#visible.has(id) === wanted))
      if (shown === undefined || hidden === undefined) continue
      if (!records.every((sent) => !this.#visible.has(sent.id) || this.#isUnproven(sent)))
        throw new Violation('K9', `${describe(shown)} is visible, but ${describe(hidden)} of its transaction is not`)
      listed++
    }
    return listed
  }

  /**
   * K5: each group has processed every record. An exactly-once job produces no duplicates, unless there was a failover.
   */
  checkGroups(isJobTransactional: boolean): void {
    const ledger = this.#ledger
    const visible = ledger.sent.filter(({ id }) => this.#visible.has(id))
    const results = groupBy(visible, ({ input }) => input)
    const skipped = visible.find(({ id, topic }) => ['orders', 'accounts'].includes(topic) && !ledger.consumed.has(id))
    if (skipped !== undefined) throw new Violation('K5', `a consumer group has skipped ${describe(skipped)}`)
    for (const sent of visible.filter(({ topic }) => topic === 'orders')) {
      const count = results.get(sent.id)?.length ?? 0
      if (count === 0 || (count > 1 && isJobTransactional && ledger.isCleanSince(0)))
        throw new Violation('K5', `${describe(sent)} has ${count} results of the job`)
    }
  }

  #checkAcknowledged(sent: Sent, offset: number | undefined): void {
    const { ack, transaction, id, topic } = sent
    if (ack === undefined || (transaction !== undefined && transaction.outcome !== 'committed')) return
    const ending = this.#ledger.switches[ack.term]
    const isSeamless = ending === undefined || ending.isClean || (ending.kind === 'promote' && ack.isForwarded)
    const isVoid = topic === 'compacted' && this.#wasIncompleteLater(ack)
    const isExact = isSeamless && !isVoid
    const isPromised = (isSeamless || ack.atMs < (ending.completeUntilMs.get(topic) ?? 0)) && !isVoid
    // A failover aborts the transactions that are open in the mirror, and compaction removes their records.
    if (topic === 'compacted' && ((transaction !== undefined && !isExact) || this.#isReplaced(sent, isPromised))) return
    if (isPromised && offset !== ack.offset) {
      const invariant = ending?.kind === 'failover' ? 'K4' : 'K2'
      throw new Violation(invariant, `${describe(sent)} is ${offset === undefined ? 'missing' : `at offset ${offset}`}`)
    }
    if (isExact && !this.#visible.has(id)) throw new Violation('K2', `${describe(sent)} is committed, but not visible`)
    if (offset === undefined && !this.#outcome.diverged.has(id))
      throw new Violation('K3', `${describe(sent)} is neither in the log nor in ${topic}.diverged`)
  }

  /**
   * Whether a later failover happened while the compacted mirror was being re-copied, and reported that the mirror
   * might lack this record.
   */
  #wasIncompleteLater(ack: NonNullable<Sent['ack']>): boolean {
    const { switches, emptiedTerms } = this.#ledger
    return switches.some(
      ({ completeUntilMs }, term) =>
        term > ack.term && emptiedTerms.has(term) && ack.atMs >= (completeUntilMs.get('compacted') ?? 0)
    )
  }

  #isUnproven({ ack, ...place }: Sent): boolean {
    return this.#ledger.unproven.some(
      ({ name, offset, term }) => name === partitionText(place) && ack?.term === term && ack.offset >= offset
    )
  }

  #isExcused({ topic }: Sent): boolean {
    return topic === 'compacted' && this.#outcome.missedTombstones
  }

  /** Whether the source itself may have removed the record. */
  #mayBeGone({ topic, ack }: Sent): boolean {
    if (topic === 'unclean' || topic === 'recreated' || ack === undefined) return true
    return topic === 'trimmed' && this.#ledger.trims.some(({ offset, term }) => ack.offset < offset && ack.term <= term)
  }

  /**
   * Whether compaction may have removed the record. If `isPromised` is true, a later record with the same key
   * supersedes it only if that record is still in the log or is a tombstone.
   */
  #isReplaced(sent: Sent, isPromised: boolean): boolean {
    const later = this.#ledger.sent.slice(this.#ledger.sent.indexOf(sent) + 1).filter(({ key }) => key === sent.key)
    const survives = ({ id }: Sent): boolean => this.#visible.has(id) || (!isPromised && this.#outcome.diverged.has(id))
    return sent.isTombstone || later.some((other) => other.isTombstone || survives(other))
  }
}
