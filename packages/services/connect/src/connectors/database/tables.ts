import { entryOf, groupBy } from '@gregor/base'
import { RecordError } from '@gregor/data'
import { TableError } from '../../kit/index.ts'
import { lockedTable, type Table, type TableName, tableText } from './database.ts'
import { addColumns, missingTableMessage } from './evolution/add-columns.ts'
import { encodingsOf, type Evolving, type Fit, followColumns, followNulls, isCopy } from './evolution/follow-columns.ts'
import { followKey } from './evolution/follow-key.ts'
import type { Feed } from './facts.ts'
import { decide, type FeedParts, isDecisive, registerFeeds } from './feeds.ts'
import { guardedAmong, type Reference, referencesTo } from './references.ts'
import { isWrite, type Change } from './rows/changes.ts'
import { Mapping } from './rows/mapping.ts'
import { type Step, TableChanges } from './rows/merge.ts'
import { newColumns } from './rows/new-columns.ts'
import type { Shape } from './rows/shapes.ts'
import { TableMemory } from './table-memory.ts'

interface Target {
  table: Table
  memory: TableMemory
  mappings: WeakMap<Shape, Mapping>
  /** The shapes that the table has been fitted to, each with the number of facts about columns at that time. */
  readonly fitted: WeakMap<Shape, Fit & { readonly factCount: number }>
  readonly feeds: WeakSet<Feed>
  /** Loaded for the first delete. */
  references?: readonly Reference[]
}

const isRemoval = ({ action }: Change | Step): boolean => action === 'delete' || action === 'truncate'

/**
 * Describes, creates and alters tables. This is done outside of transactions, because MySQL implicitly commits before
 * any DDL statement.
 */
export class Tables {
  readonly #parts: FeedParts
  readonly #targets = new Map<string, Target>()
  readonly #ids = new WeakMap<TableName, string>()
  readonly #waiting = new Map<string, TableMemory>()

  constructor(parts: FeedParts) {
    this.#parts = parts
  }

  /** The tables whose changes are skipped until a read ends. */
  get waiting(): string[] {
    return [...this.#waiting.keys()]
  }

  async checkWaiting(): Promise<void> {
    for (const [name, memory] of this.#waiting)
      if ((await memory.reload()).all('deferred').length === 0) this.#waiting.delete(name)
  }

  /** Returns the statements for these changes, table by table. */
  async plan(changes: readonly Change[]): Promise<Step[]> {
    const steps: Step[] = []
    const idOf = ({ table }: Change): string => entryOf(this.#ids, table, () => JSON.stringify(table))
    for (const [id, ofTable] of groupBy(changes, idOf)) {
      const wasCached = this.#targets.has(id)
      const attempt = (): Promise<Step[]> =>
        this.#planTable(id, ofTable).catch((error: unknown) => {
          this.#targets.delete(id)
          throw error instanceof TableError && error.isBrief ? lockedTable(ofTable[0]!.table) : error
        })
      const planned = await attempt().catch((error: unknown) => {
        // The user may have altered or dropped the table since it was described.
        if (!(wasCached && (error instanceof RecordError || (error instanceof TableError && !error.isBrief))))
          throw error
        return attempt()
      })
      for (const step of planned) steps.push(step)
    }
    return steps
  }

  forget(): void {
    this.#targets.clear()
  }

  async #planTable(id: string, changes: readonly Change[]): Promise<Step[]> {
    const { settings } = this.#parts
    const cached = this.#targets.get(id)
    const target = cached ?? (await this.#open(changes))
    if (target === undefined) return []
    this.#targets.set(id, target)
    const [shapes, feeds] = [new Set<Shape>(), new Set<Feed>()]
    for (const { shape, feed, action } of changes) {
      if (action !== 'truncate' && !target.fitted.has(shape)) shapes.add(shape)
      if (!target.feeds.has(feed)) feeds.add(feed)
    }
    // If the records have a new shape, a column's type may have changed too, and the old type could round its values.
    if (cached !== undefined && shapes.size > 0) await this.#describe(target)
    const needsFacts = changes.some(isDecisive) || [...shapes].some(({ fields }) => fields[0]!.schema !== null)
    if (cached !== undefined && needsFacts) target.memory = await target.memory.reload()
    if (feeds.size > 0)
      target.memory = await registerFeeds(this.#parts, target.table, target.memory, [...feeds], changes[0]!.offset)
    for (const feed of feeds) target.feeds.add(feed)
    const rows = changes.filter(({ action }) => action !== 'truncate')
    if (newColumns(settings, target.table, rows, (shape) => this.#mappingOf(target, shape).missing).length > 0) {
      await this.#describe(target)
      await addColumns(this.#evolving(target), rows)
      await this.#describe(target)
    }
    for (const shape of shapes) await this.#fit(target, shape)
    const factCount = target.memory.all('column').length
    for (const change of rows) {
      // After a migration was undone, an earlier shape returns, and must clear the columns that came in between.
      if (target.fitted.get(change.shape)!.factCount < factCount) await this.#fitColumns(target, change.shape)
      const fit = target.fitted.get(change.shape)!
      if (fit.required.size > 0 && isWrite(change)) await followNulls(this.#evolving(target), change, fit)
    }
    return this.#merge(target, changes)
  }

  /** Returns undefined if the table does not exist and need not. */
  async #open(changes: readonly Change[]): Promise<Target | undefined> {
    const { database, settings, facts, fills } = this.#parts
    const name = changes[0]!.table
    const memory = await TableMemory.load(database, facts, name)
    let table = await database.describe(name)
    for (const topic of memory.topics) {
      const wasMissing = memory.all('away', topic).some(({ leftBy }) => leftBy === undefined)
      const isNews = table === undefined ? !wasMissing || settings.canCreate : wasMissing
      if (isNews && this.#parts.topicIds.has(topic)) await fills?.review(topic)
    }
    if (table === undefined) {
      if (!settings.canCreate && !changes.every(({ action, read }) => action === 'truncate' && read !== undefined))
        throw new TableError(missingTableMessage(name, settings))
      // A table that does not exist has no rows to delete.
      const writes = changes.filter(isWrite)
      if (writes.length === 0) return undefined
      // These facts are about an earlier table with this name.
      await memory.remove((['earlier', 'column', 'key'] as const).flatMap((kind) => memory.all(kind)))
      table = await addColumns({ database, settings, memory, table: { name, columns: [], uniqueKeys: [] } }, writes)
    }
    return { table, memory, mappings: new WeakMap(), fitted: new WeakMap(), feeds: new WeakSet() }
  }

  async #describe(target: Target): Promise<void> {
    const { name } = target.table
    const table = await this.#parts.database.describe(name)
    if (table === undefined) throw new TableError(missingTableMessage(name, this.#parts.settings))
    target.table = table
    target.mappings = new WeakMap()
  }

  async #fit(target: Target, shape: Shape): Promise<void> {
    await this.#fitColumns(target, shape)
    const key = await followKey(this.#evolving(target), shape)
    if (key === 'altered') await this.#describe(target)
    if (key === 'deferred') await target.memory.add([{ kind: 'deferred', topic: shape.topic }])
  }

  async #fitColumns(target: Target, shape: Shape): Promise<void> {
    // A delete has only the key's fields, so it says nothing about the other columns.
    const isRow = shape.isRow && isCopy(shape, target.memory)
    const columns = isRow ? await followColumns(this.#evolving(target), shape) : undefined
    if (columns?.isAltered) await this.#describe(target)
    const factCount = target.memory.all('column').length
    target.fitted.set(shape, { cleared: [], required: new Map(), ...columns, factCount })
    target.mappings.delete(shape)
  }

  async #merge(target: Target, changes: readonly Change[]): Promise<Step[]> {
    const { memory, table } = target
    const { database, settings } = this.#parts
    const removes = changes.some(isRemoval)
    const references = removes ? (target.references ??= await referencesTo(database, table.name)) : []
    const guarded = await guardedAmong(database, references, memory)
    const keepsRows =
      settings.insertMode === 'upsert' && (guarded.length > 0 || references.some((one) => !one.isCascading))
    const merged = new TableChanges(table, settings.insertMode, keepsRows)
    const deferred = new Set(memory.all('deferred').map(({ topic }) => topic))
    for (const [index, change] of changes.entries()) {
      const { topic } = change.feed
      if (deferred.has(topic)) continue
      const decision = isDecisive(change) ? await decide(this.#evolving(target), change, index > 0) : 'apply'
      if (decision === 'defer') {
        await memory.add([{ kind: 'deferred', topic }])
        deferred.add(topic)
      } else if (change.action !== 'truncate') merged.add(change, this.#mappingOf(target, change.shape))
      // The end of a read removes only the rows that have not been written again.
      else if (decision === 'apply' && !(keepsRows && change.read !== undefined)) merged.truncate()
    }
    if (deferred.size > 0) this.#waiting.set(tableText(table.name), memory)
    return merged.steps().map((step) => (isRemoval(step) && guarded.length > 0 ? { ...step, guarded } : step))
  }

  #evolving({ table, memory }: Target): Evolving {
    return { database: this.#parts.database, settings: this.#parts.settings, table, memory }
  }

  #mappingOf(target: Target, shape: Shape): Mapping {
    const { table, memory, mappings, fitted } = target
    return entryOf(mappings, shape, () => {
      const options = {
        cleared: fitted.get(shape)?.cleared ?? [],
        encodings: encodingsOf(this.#evolving(target), shape)
      }
      const mapping = new Mapping(this.#parts.settings, table, shape, options)
      const absent = shape.fields[mapping.key.indexOf(-1)]
      // A new key column is added only if the key has changed. Otherwise the config is probably wrong.
      if (absent !== undefined && memory.all('key', shape.topic).length === 0)
        throw new RecordError(`The table ${tableText(table.name)} has no column for the key field ${absent.name}.`)
      return mapping
    })
  }
}
