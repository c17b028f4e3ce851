import { type AssignedPartition, type GroupOffset, TableError } from '../../../kit/index.ts'
import { type TableName, tableText } from '../database.ts'
import { type EndedRead, type FactOf, factsTable, idOf } from '../facts.ts'
import type { Step } from '../rows/merge.ts'
import { TableMemory } from '../table-memory.ts'
import type { FillParts } from './begin-copy.ts'
import { definitionOf, identityOf, isChanged, isReplaced, noteRows } from './identity.ts'

const WARNINGS_SHOWN = 5

const tableOf = (step: Step): TableName => (step.action === 'truncate' ? step.table : step.set.table).name

/**
 * Notices that a table was replaced or emptied behind the sink's back. Then the sink writes its topics again, and the
 * status shows whatever that cannot repair.
 */
export class Replacements {
  readonly #parts: FillParts
  readonly #topicIds = new Map<string, string>()
  /** The task that has a topic's first partition watches its tables between writes, and reports on them. */
  readonly #watched = new Set<string>()
  readonly #memories = new Map<string, TableMemory>()
  #routes: readonly FactOf<'route'>[] = []
  #stops: readonly string[] = []
  #warnings = ''

  constructor(parts: FillParts) {
    this.#parts = parts
  }

  /** Call this before the partitions are claimed, because it can change their offsets. */
  async assign(partitions: readonly AssignedPartition[], committed: readonly GroupOffset[]): Promise<void> {
    for (const { topic, topicId, partition } of partitions) {
      this.#topicIds.set(topic, topicId)
      if (partition === 0) this.#watched.add(topic)
    }
    await this.check(committed)
  }

  /** Without `committed`, the task has begun to write, and it fails if it must go back. */
  async check(committed?: readonly GroupOffset[]): Promise<void> {
    const { context, settings, facts } = this.#parts
    this.#routes = (await facts.about(context.name, ['route'])).filter(({ routing }) => routing === settings.routing)
    // A restore may have replaced the facts too.
    for (const [key, memory] of this.#memories) this.#memories.set(key, await memory.reload())
    for (const name of this.#tablesOf((topic) => this.#watched.has(topic))) {
      await this.#review(name, committed).catch((error: unknown) => {
        // The next check tries a locked table again.
        if (!(error instanceof TableError)) throw error
      })
    }
    this.#show()
  }

  /** Call this in the transaction before its rows hide that a table was emptied. If it returns false, call `review`. */
  async areKnown(steps: readonly Step[]): Promise<boolean> {
    for (const name of distinct(steps.map(tableOf))) if (!(await this.#isKnown(name))) return false
    return true
  }

  async review(steps: readonly Step[]): Promise<void> {
    for (const name of distinct(steps.map(tableOf))) await this.#review(name)
  }

  async beforeCommit(steps: readonly Step[]): Promise<void> {
    const removals = steps.filter(({ action }) => ['delete', 'subtract', 'truncate'].includes(action))
    const reduced = new Set(removals.map((step) => tableText(tableOf(step))))
    for (const name of distinct(steps.map(tableOf))) {
      const memory = await this.#memoryOf(name)
      if (reduced.has(tableText(name)) || memory.all('filled').length === 0)
        await noteRows(this.#parts.database, name, memory)
    }
  }

  /** A whole read that began after a doubt arose has sent all rows again. */
  async complete({ topic, topicId, range }: EndedRead): Promise<void> {
    if (range.topicId !== topicId || !range.isComplete || this.#parts.settings.insertMode !== 'upsert') return
    for (const name of this.#tablesOf((other) => other === topic)) {
      const memory = await (await this.#memoryOf(name)).reload()
      const isCovered = ({ starts }: FactOf<'doubt'>): boolean =>
        starts?.every((start, partition) => start <= (range.starts[partition] ?? 0)) === true
      if (!memory.isMixed(topic)) await memory.remove(memory.all('doubt', topic).filter(isCovered))
    }
  }

  #tablesOf(isWanted: (topic: string) => boolean): TableName[] {
    return distinct(this.#routes.filter(({ topic }) => isWanted(topic)).map(({ table }) => table))
  }

  async #memoryOf(name: TableName): Promise<TableMemory> {
    const { database, facts } = this.#parts
    const memory = this.#memories.get(tableText(name)) ?? (await TableMemory.load(database, facts, name))
    this.#memories.set(tableText(name), memory)
    return memory
  }

  async #isKnown(name: TableName): Promise<boolean> {
    const { database } = this.#parts
    const memory = await this.#memoryOf(name)
    const now = await identityOf(database, name, memory)
    const [known] = memory.all('identity')
    if (now === undefined || known === undefined) return now === undefined
    return JSON.stringify(known.files) === JSON.stringify(now.files) && !isChanged(database, known, now)
  }

  async #review(name: TableName, committed?: readonly GroupOffset[]): Promise<void> {
    let memory = await this.#memoryOf(name)
    if (!(await this.#isKnown(name))) {
      memory = await this.#compare(name, await memory.reload())
      this.#memories.set(tableText(name), memory)
    }
    for (const fact of memory.all('replaced'))
      if (this.#watched.has(fact.topic)) await this.#settle(name, memory, fact, committed)
  }

  /** Leaves a fact for each topic of a table that has changed, because other tasks and connectors may write them. */
  async #compare(name: TableName, before: TableMemory): Promise<TableMemory> {
    const { database } = this.#parts
    const now = await identityOf(database, name, before)
    const memory = await before.reload()
    const [known] = memory.all('identity')
    // Another task has just altered the table or seen the change.
    if (now === undefined || JSON.stringify(known) !== JSON.stringify(before.all('identity')[0])) return memory
    const definition = await definitionOf(database, name)
    if (known !== undefined && !known.isAltering && isChanged(database, known, now)) {
      const isCertain = await isReplaced(database, name, known, now)
      const isAltered = !isCertain && definition !== known.definition
      // A fact that is still open may know of more harm.
      const topics = [...memory.topics].filter((topic) => isCertain || memory.all('replaced', topic).length === 0)
      await memory.add(topics.map((topic) => ({ kind: 'replaced', topic, isCertain, isAltered })))
      if (now.isEmptied) await memory.remove([{ kind: 'filled' }])
    }
    await memory.add([{ kind: 'identity', id: now.id, files: now.files, definition }])
    return memory
  }

  async #settle(
    name: TableName,
    memory: TableMemory,
    fact: FactOf<'replaced'>,
    committed: readonly GroupOffset[] | undefined
  ): Promise<void> {
    const { context, settings, database, offsets } = this.#parts
    const { topic, isCertain, isAltered } = fact
    const topicId = this.#topicIds.get(topic)!
    if (committed === undefined && !isAltered && settings.insertMode === 'upsert')
      throw new Error(`The table ${tableText(name)} was replaced, emptied or rebuilt. The connector restarts.`)
    const { starts, ends } = await context.history.bounds(topic)
    const ofGroup = committed?.filter((one) => one.topic === topic)
    // An offset that the user has set takes precedence over the stored one.
    const isChosen = ofGroup?.some(({ isExternal, partition, offset }) => isExternal && offset > starts[partition]!)
    const isReset = ofGroup?.length === 0 && (await offsets.positionsOf({ topicId })).every((offset) => offset === 0)
    // The old records may not fit a table that the user has altered.
    const goesBack = !isChosen && !isAltered && (await this.#canRepeat(topic))
    const ofRead = goesBack ? await this.#startOfRead(memory, topic, starts) : undefined
    const from = ofRead ?? (goesBack || isReset ? starts : ends)
    const isFirstTopic = memory.all('writer', topic).every((one) => one.topicId === topicId)
    const isWhole = ofRead !== undefined || (isFirstTopic && from.every((offset) => offset === 0))
    const fills = isCertain && settings.insertMode === 'upsert' ? memory.all('fill', topic) : []
    const what = isCertain ? 'was replaced or emptied' : `was ${isAltered ? 'altered' : 'rebuilt'} or reloaded`
    const why =
      goesBack || isReset ? `${topic} no longer has all its records` : `the sink has not written ${topic} again`
    const text = `The table ${tableText(name)} ${what}, and ${why}, so rows may be missing or old${isCertain ? '' : ' if it was reloaded'}.`
    await database.query('BEGIN')
    try {
      if (goesBack) await offsets.rewind(topic, topicId, from)
      if (isWhole) await memory.remove(memory.all('doubt', topic).filter((one) => one.starts !== undefined))
      else if (fills.length > 0) await memory.add(fills.map((fill) => ({ ...fill, gap: { topicId, starts: from } })))
      else await memory.add([{ kind: 'doubt', topic, text, isStop: isCertain, starts: from }])
      await memory.remove([fact])
      await database.commit()
    } catch (error) {
      this.#memories.delete(tableText(name))
      await database.query('ROLLBACK')
      throw error
    }
  }

  /**
   * Returns where the latest whole read begins, if the topic still has it. Earlier records would only bring back
   * leftover rows, which may be the very ones that the user has removed.
   */
  async #startOfRead(memory: TableMemory, topic: string, retained: readonly number[]): Promise<number[] | undefined> {
    const { context, settings, facts, offsets } = this.#parts
    if (!settings.removesRows || memory.isShared(topic)) return undefined
    const topicId = this.#topicIds.get(topic)!
    const pending = (await facts.about(context.name, ['read'])).map(({ source, range }) => ({ source, ...range }))
    const read = [...pending, ...memory.all('swept', topic)].find(
      (one) =>
        one.topicId === topicId &&
        one.isComplete &&
        memory.all('writer', topic).some(({ source }) => source === one.source)
    )
    if (read === undefined) return undefined
    // No record is skipped, because the topic may fill other tables too.
    const positions = await offsets.positionsOf({ topicId })
    const starts = retained.map((_, at) => Math.min(read.starts[at] ?? 0, positions[at] ?? 0))
    return starts.every((start, at) => start >= retained[at]!) ? starts : undefined
  }

  /** Only upserts by key can be repeated. Even an empty table may be about to get its rows from a restore. */
  async #canRepeat(topic: string): Promise<boolean> {
    const { settings, database } = this.#parts
    if (settings.insertMode !== 'upsert' || settings.keyMode === 'none') return false
    for (const name of this.#tablesOf((other) => other === topic)) {
      const table = await database.describe(name)
      const keys = (await this.#memoryOf(name)).all('key', topic)
      const isKeyless = keys.length > 0 ? keys.some(({ names }) => names.length === 0) : table?.uniqueKeys.length === 0
      if (table !== undefined && isKeyless) return false
    }
    return true
  }

  #show(): void {
    const { context, database } = this.#parts
    const stops = new Map<string, string>()
    const warnings: string[] = []
    for (const memory of this.#memories.values()) {
      for (const doubt of memory.all('doubt').filter(({ topic }) => this.#watched.has(topic))) {
        const text = `${doubt.text} When you have checked the table, run DELETE FROM ${factsTable.table} WHERE subject = ${database.literal(memory.subject)} AND id = '${idOf(doubt)}'.`
        if (doubt.isStop) stops.set(`${doubt.topic} (missing rows)`, text)
        else warnings.push(text)
      }
    }
    for (const label of this.#stops) if (!stops.has(label)) context.reportTable(label, null)
    for (const [label, reason] of stops) context.reportTable(label, { state: 'stopped', reason })
    this.#stops = [...stops.keys()]
    const more = warnings.length > WARNINGS_SHOWN ? [`There are ${warnings.length - WARNINGS_SHOWN} more.`] : []
    const shown = [...warnings.slice(0, WARNINGS_SHOWN), ...more].join(' ')
    if (shown !== this.#warnings) context.report({ doubtfulRows: shown || null })
    this.#warnings = shown
  }

  /** Call this after a rollback, which may have undone facts. */
  forget(): void {
    this.#memories.clear()
  }
}

const distinct = (names: readonly TableName[]): TableName[] => [
  ...new Map(names.map((name) => [tableText(name), name])).values()
]
