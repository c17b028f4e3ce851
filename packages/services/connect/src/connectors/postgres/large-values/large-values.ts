import type { TaskContext } from '../../../kit/index.ts'
import type { Database } from '../catalog.ts'
import type { Message, Relation, RowChange } from '../pgoutput.ts'
import type { SettledConnection } from '../session-settings.ts'
import { filterOf, fullName, hasDebeziumSchemas, tableFilterOf } from '../settings.ts'
import { type CompletedChange, type Gap, identityOf, replacementsIn, rowAfter, withDoubts } from './gaps.ts'
import { LookAhead, type Messages } from './look-ahead.ts'
import { type CurrentRow, lookUp } from './lookup.ts'

const GAPS_MAX = 500
const BATCH_CHARACTERS = 1 << 20
/** The OIDs of `smallint[]`, `real[]`, `double precision[]` and `numeric`, for which Debezium has no placeholder. */
const typesWithoutPlaceholder = new Set([1005, 1021, 1022, 1700])

type Open = () => Promise<Database & Pick<SettledConnection, 'set'>>

/**
 * Completes updates with the large values that PostgreSQL leaves out because they did not change. It reads them from
 * the table, and then looks ahead in the stream to make sure that no later change had replaced them. If one has, the old
 * value exists nowhere any more and stays missing, but that later change brings every copy up to date.
 */
export class LargeValues implements Messages {
  readonly #context: TaskContext
  readonly #open: Open
  readonly #stream: LookAhead
  readonly #relations = new Map<number, Relation>()
  readonly #isWanted: (change: RowChange, relation: Relation, column: number) => boolean
  #database: Database | undefined
  #txId = 0
  /** Adapts to the size of the values, which is not known in advance. */
  #gapsMax = 4

  constructor(context: TaskContext, stream: Messages, open: Open) {
    const { config } = context
    this.#context = context
    this.#open = open
    this.#stream = new LookAhead(stream)
    const [hasTable, hasColumn] = [tableFilterOf(config), filterOf(config, 'column')]
    const [hasUpdates, isDebezium] = [!config.list('skipped.operations').includes('u'), hasDebeziumSchemas(config)]
    this.#isWanted = ({ tag, before }, relation, column) => {
      const { name, typeOid } = relation.columns[column]!
      // Debezium's placeholder tells a sink to keep the value, which it cannot do for a row with a new key.
      if (isDebezium && tag === 'UPDATE' && !before && !typesWithoutPlaceholder.has(typeOid)) return false
      return (hasUpdates || tag !== 'UPDATE') && hasTable(relation) && hasColumn(`${fullName(relation)}.${name}`)
    }
  }

  async take(): Promise<Message[]> {
    const messages = await this.#stream.take()
    const gaps = this.#gapsIn(messages)
    if (gaps.length === 0) return messages
    if (gaps.length === this.#gapsMax) this.#stream.putBack(messages.splice(gaps.at(-1)!.at + 1))
    const { rows, failures, lsn } = await lookUp(await this.#connect(), gaps, this.#context.pause)
    const isCertain = await this.#stream.reach(lsn)
    const known = [...messages, ...this.#stream.waiting]
    const isReplaced = replacementsIn(known, gaps)
    const lastCommit = known.findLastIndex(({ tag }) => tag === 'commit')
    let characters = 1
    for (const gap of gaps) {
      const row = rows.get(gap)
      // The rest of a large transaction may have changed the row again.
      const isOwn = row?.txId === gap.txId && (row.isFirst || gap.at < lastCommit)
      const change = completed(gap, row, isReplaced, isCertain || isOwn)
      const failure = failures.get(change.oid)
      const isLost = failure !== undefined && gap.columns.some((column) => !isReplaced(gap, column))
      messages[gap.at] = isLost ? withReadReason(change, failure) : change
      for (const text of row?.values ?? []) characters += text?.length ?? 0
    }
    this.#gapsMax = Math.min(GAPS_MAX, 4 * this.#gapsMax, Math.ceil((gaps.length * BATCH_CHARACTERS) / characters))
    return messages
  }

  #gapsIn(messages: readonly Message[]): Gap[] {
    const gaps: Gap[] = []
    for (let at = 0; at < messages.length && gaps.length < this.#gapsMax; at++) {
      const change = messages[at]!
      if (change.tag === 'begin') this.#txId = change.txId
      else if (change.tag === 'relation') this.#relations.set(change.oid, change)
      else if ((change.tag === 'UPDATE' || change.tag === 'INSERT') && change.after!.includes(undefined)) {
        const [relation, row] = [this.#relations.get(change.oid)!, rowAfter(change)]
        const columns = [...row.keys()].filter((one) => row[one] === undefined && this.#isWanted(change, relation, one))
        if (columns.length > 0)
          gaps.push({ at, change, relation, txId: this.#txId, key: identityOf(relation, row), columns })
      }
    }
    return gaps
  }

  async #connect(): Promise<Database> {
    if (this.#database) return this.#database
    const database = await this.#open()
    // The other tables wait while this session waits for a lock.
    await database.set({ lock_timeout: '500ms' })
    return (this.#database = database)
  }
}

const withReadReason = (change: CompletedChange, cause: string): CompletedChange => ({
  ...change,
  readReason: `The large values that an update did not change could not be read: ${cause}.`
})

function completed(
  gap: Gap,
  row: CurrentRow | undefined,
  isReplaced: (gap: Gap, column: number) => boolean,
  isCertain: boolean
): CompletedChange {
  const after = [...gap.change.after!]
  for (const [at, column] of gap.columns.entries())
    if (!isReplaced(gap, column)) after[column] = row?.values[at] ?? undefined
  const names = (isMissing: boolean) =>
    gap.columns.flatMap((column) =>
      (after[column] === undefined) === isMissing ? gap.relation.columns[column]!.name : []
    )
  return withDoubts({ ...gap.change, after }, names(true), isCertain ? [] : names(false))
}
