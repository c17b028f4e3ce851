import type { Config } from '../../../kit/index.ts'
import type { PublishedTable, TablePlan } from '../plan.ts'
import type { TableReads } from '../reads/table-reads.ts'
import { fullName, ignoredOperationsOf, namesTable, tableFilterOf, type TableName } from '../settings.ts'
import {
  afterTruncate,
  attachedSince,
  contentsOf,
  differenceOf,
  type Fingerprint,
  mayHaveBeenUnlogged
} from './fingerprint.ts'
import { exposureOf, hiddenColumnsOf } from './hidden-columns.ts'
import { omissionOf } from './obstacles.ts'
import type { Table } from './table-list.ts'
import type { Observation } from './watcher.ts'

/** Time for an asynchronous commit, which the catalog shows at once, to reach the stream. */
const SETTLE_MS = 1000

export interface Moment {
  /** Every transaction that committed before this LSN has been seen. */
  readonly lsn: number
  readonly nowMs: number
}

type Named = TableName & { readonly oid: number }

/** Sets the tables that the connector shows, and reads those that are new. */
export type Sync = (tables: readonly Named[], plan: TablePlan) => Promise<void>

/** Compares each observation of the catalog with the fingerprints, and decides what is read and what is stopped. */
export class Tracker {
  readonly #config: Config
  readonly #reads: TableReads
  readonly #sync: Sync
  readonly #fingerprints: Map<number, Fingerprint>
  /** The differences that the stream may still explain or precede, with the moment at which each was first seen. */
  #waiting = new Map<number, Moment>()
  /** For each table, the last column that the stream has described. */
  readonly #described = new Map<number, number>()

  constructor(config: Config, reads: TableReads, sync: Sync, fingerprints: ReadonlyMap<number, Fingerprint>) {
    this.#config = config
    this.#reads = reads
    this.#sync = sync
    this.#fingerprints = new Map(fingerprints)
  }

  get fingerprints(): ReadonlyMap<number, Fingerprint> {
    return this.#fingerprints
  }

  /** Returns true if `apply` would now decide something that it has put off. */
  isDue(now: Moment): boolean {
    return this.#waiting.size > 0 && [...this.#waiting.values()].some((since) => hasPassed(since, now))
  }

  /** Returns the partitions that cause a read unless they are empty. */
  attached({ tables }: TablePlan): Table[] {
    return tables.flatMap((table) => {
      const contents = this.#fingerprints.get(table.oid)?.contents
      return contents ? attachedSince(contents, table) : []
    })
  }

  /** The stream has brought a change with all the table's columns. */
  noteDescribed({ oid, layout }: PublishedTable): void {
    this.#described.set(oid, layout.columns.at(-1)?.number ?? 0)
  }

  /** The next `apply` stores the result. */
  noteTruncated(table: PublishedTable, txId: number): void {
    const known = this.#fingerprints.get(table.oid)
    if (known) this.#fingerprints.set(table.oid, { ...known, contents: afterTruncate(known.contents, table, txId) })
  }

  async apply({ plan, lsn, refused }: Observation, now: Moment, empty: ReadonlySet<number>): Promise<void> {
    const earlier = this.#waiting
    this.#waiting = new Map()
    const isSettled = (oid: number): boolean => {
      const since = earlier.get(oid) ?? { lsn, nowMs: now.nowMs }
      if (!hasPassed(since, now)) this.#waiting.set(oid, { ...since, lsn: Math.min(since.lsn, lsn) })
      return hasPassed(since, now)
    }
    const stopped = this.#stoppedIn(plan, refused)
    const shown = [...plan.tables, ...plan.skipped.filter(({ oid }) => stopped.has(oid))]
    const listed = new Map<number, Named>(shown.map((table) => [table.oid, table]))
    const isChosen = tableFilterOf(this.#config)
    const names = new Set(shown.map(fullName))
    for (const [oid, known] of this.#fingerprints) {
      const current = listed.get(oid)
      const isOrphaned = isChosen(known) && !names.has(fullName(known))
      if (current) {
        if (isOrphaned) this.#reads.gone.add(known, `was renamed to ${fullName(current)}`)
        continue
      }
      // The table's last changes may still be on their way.
      const isLeaving = isChosen(known) && !isSettled(oid)
      const table = plan.all.find((one) => one.oid === oid)
      const isMissed = isOrphaned && !isLeaving && table !== undefined && !isChosen(table)
      if (isMissed) stopped.set(oid, renamedAway(known, table))
      if (isMissed || isLeaving) listed.set(oid, { oid, schema: known.schema, name: known.name })
      else {
        if (isOrphaned) this.#reads.gone.add(known, departureOf(table))
        this.#fingerprints.delete(oid)
      }
    }
    await this.#sync([...listed.values()], plan)
    this.#reads.gone.retain((table) => isChosen(table) && !names.has(fullName(table)))
    for (const [oid, reason] of stopped) this.#reads.hold(oid, reason)
    for (const { oid } of plan.skipped) this.#reads.noteGap(oid)
    for (const table of plan.tables) {
      if (table.membership === undefined || stopped.has(table.oid)) continue
      this.#reads.release(table.oid)
      if (!this.#follow(table, empty, isSettled)) continue
      const { schema, name, topic } = table
      const hidden = hiddenColumnsOf(this.#config, table)
      const known = this.#fingerprints.get(table.oid)
      this.#fingerprints.set(table.oid, { ...known, schema, name, topic, hidden, contents: contentsOf(table) })
    }
    const publication = plan.publication && { name: plan.publication.name, oid: plan.publication.oid }
    const skipped = ignoredOperationsOf(this.#config)
    for (const [oid, known] of this.#fingerprints) {
      if (known.skipped?.some((operation) => !skipped.includes(operation)))
        this.#reads.request(oid, 'An operation was removed from skipped.operations.')
      const fingerprint = { ...known, publication, skipped }
      this.#fingerprints.set(oid, fingerprint)
      this.#reads.setFingerprint(oid, JSON.stringify(fingerprint))
    }
  }

  #stoppedIn(
    { publication, tables, additions, skipped }: TablePlan,
    refused: Observation['refused']
  ): Map<number, string> {
    const stopped = new Map<number, string>()
    // Where users manage the publication, it is their way to choose among the tables that the filter matches.
    const isManaged = this.#config.string('publication.autocreate.mode') === 'filtered'
    for (const table of skipped)
      if (isManaged || table.isPublished || this.#fingerprints.has(table.oid) || namesTable(this.#config, table))
        stopped.set(table.oid, `${table.message}, or exclude the table.`)
    for (const table of additions.filter(({ oid }) => refused.has(oid)))
      stopped.set(
        table.oid,
        `${fullName(table)} cannot be added to the publication yet, and the connector keeps trying: ${refused.get(table.oid)}.`
      )
    for (const table of tables) {
      const known = this.#fingerprints.get(table.oid)
      const exposure = known && exposureOf(this.#config, known, table)
      if (exposure) stopped.set(table.oid, exposure)
    }
    const omission = publication && omissionOf(this.#config, publication)
    if (omission)
      for (const table of tables) stopped.set(table.oid, `${fullName(table)} would miss changes. ${omission}`)
    return stopped
  }

  /** Returns false if the decision is put off, so that the old fingerprint must stay. */
  #follow(table: PublishedTable, empty: ReadonlySet<number>, isSettled: (oid: number) => boolean): boolean {
    const { oid, layout } = table
    const known = this.#fingerprints.get(oid)
    if (known && mayHaveBeenUnlogged(table.tree, known.contents)) this.#reads.noteGap(oid)
    const difference = known && differenceOf(known, table, empty)
    if (!difference) return true
    const wasUnpublished = known.contents.membership !== table.membership
    if (wasUnpublished) this.#reads.noteGap(oid)
    if (difference.kind === 'columns' && this.#described.get(oid) === layout.columns.at(-1)!.number) return true
    if (difference.kind !== 'rows' && !isSettled(oid)) return false
    if (difference.kind !== 'columns') this.#reads.request(oid, difference.reason, wasUnpublished)
    // One row is enough to show sinks the new columns. Without a key, they would store that row twice.
    else if (layout.key.length > 0) this.#reads.peek(oid)
    else this.#reads.request(oid, 'A column was added.')
    return true
  }
}

const hasPassed = (since: Moment, now: Moment): boolean => now.lsn >= since.lsn && now.nowMs - since.nowMs >= SETTLE_MS

/** The table goes on changing, so this needs a decision. */
const renamedAway = (known: TableName, table: TableName): string =>
  `${fullName(known)} was renamed to ${fullName(table)}, which the table filter does not match. Make the filter match the new name, or make it no longer match ${fullName(known)}.`

function departureOf(table: Table | undefined): string {
  if (!table) return 'was dropped'
  return table.parent === null
    ? 'is no longer published under its own name'
    : 'is now a partition, and is published under the name of its parent'
}
