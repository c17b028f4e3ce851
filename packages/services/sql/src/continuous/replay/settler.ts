import type { TaskContext } from '@gregor/jobs'
import type { Plan } from '../plan/plan.ts'
import { type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { originText } from '../run/rejected.ts'
import type { Progress } from '../run/running-query.ts'
import { countedCopies, mayRead } from './copies.ts'
import { counting, type Ledger } from './ledger.ts'
import { type RejectedRow, ReplacedRows } from './replaced.ts'

/** `Ledger.replaced` is part of every checkpoint. */
const LISTED_MAX = 1000

/** Takes the rejected records that a view no longer lacks out of its ledger. */
export class Settler {
  readonly #rows: ReplacedRows
  /** Replaced records that did not fit into the ledger's list. They are settled once no other record is counted. */
  #waiting: RejectedRow[] = []

  constructor(rows: ReplacedRows) {
    this.#rows = rows
  }

  /** Returns undefined if the query can have no such records. */
  static async open(context: TaskContext<QueryConfig>, plan: Plan, ledger: Ledger): Promise<Settler | undefined> {
    const { name, config } = context.job
    const rows = new ReplacedRows(plan)
    if (config.kind !== 'view' || !rows.hasTables) return undefined
    const topic = rejectedTopicOf(name)
    if (ledger.rejectedRecords > 0 && (await mayRead(context, topic)))
      for await (const page of countedCopies(context, { topic, isOwn: () => true }, ledger))
        for (const copy of page) rows.watch(copy.record.key, copy)
    return new Settler(rows)
  }

  /** Call this if nothing is counted any more, for example after a discard. */
  clear(): void {
    this.#rows.clear()
    this.#waiting = []
  }

  /** The ledger must already count the step's rejections. */
  after(progress: Pick<Progress, 'portions' | 'rejections'>, ledger: Ledger): Ledger {
    for (const row of this.#rows.after(progress)) this.#waiting.push(row)
    const { replaced: listed = [], rejectedRecords } = ledger
    const rows = this.#waiting
    const isAll = rows.length === rejectedRecords
    if (rows.length === 0 || (!isAll && listed.length + rows.length > LISTED_MAX)) return ledger
    this.#waiting = []
    const replaced = isAll ? undefined : [...listed, ...rows.map(({ origin }) => originText(origin))]
    const causes = rows.map(({ cause }) => cause)
    return { ...counting(ledger, causes, -1), replaced }
  }
}
