import { groupBy, Semaphore } from '@gregor/base'
import { type AssignedPartition, type GroupOffset, TableError } from '../../../kit/index.ts'
import { tableText } from '../database.ts'
import type { EndedRead, FactOf } from '../facts.ts'
import { sourceFieldsOf, tableNameOf } from '../rows/table-names.ts'
import type { TableMemory } from '../table-memory.ts'
import { beginCopy, type Copy, type FillParts } from './begin-copy.ts'

/** A connector's tasks share a process, and the first that gets a topic decides for all of them. */
const oneAtATime = new Semaphore(1)

interface Gap {
  readonly copy: Copy
  readonly memory: TableMemory
  readonly fact: FactOf<'fill'>
}

/** Makes sure that the copy of a Postgres source's table has all of its rows, or that the status says otherwise. */
export class Fills {
  readonly #parts: FillParts
  /** The copies that have not been looked at yet, by topic. A table may be locked or unusable for now. */
  readonly #due = new Map<string, Copy[]>()
  readonly #topicIds = new Map<string, string>()
  readonly #gaps = new Map<string, Gap>()
  /** The task that has a topic's first partition reports its gaps. */
  readonly #reported = new Set<string>()

  constructor(parts: FillParts) {
    this.#parts = parts
  }

  /** Call this before the partitions are claimed, because it can change their offsets. */
  async assign(partitions: readonly AssignedPartition[], committed: readonly GroupOffset[]): Promise<void> {
    for (const { topic, topicId, partition } of partitions) {
      this.#topicIds.set(topic, topicId)
      if (partition === 0) this.#reported.add(topic)
    }
    await this.#enter([...new Set(partitions.map(({ topic }) => topic))], committed)
    await this.check()
  }

  /** Call this before records of these topics are written. */
  async prepare(ends: readonly { readonly topic: string }[]): Promise<void> {
    if (this.#due.size > 0) for (const { topic } of ends) await this.#begin(topic)
  }

  /** Call this if a table that the topic has filled is missing, or has come back. */
  async review(topic: string): Promise<void> {
    await this.#enter([topic], [])
    if (await this.#begin(topic))
      throw new Error(`The copy of ${topic} was dropped. The connector restarts to fill it again.`)
  }

  /** Tries the copies that are due, and notices the gaps that another task or the user has closed. */
  async check(): Promise<void> {
    for (const topic of this.#due.keys()) await this.#begin(topic).catch(unlessOfTable)
    for (const { copy, memory } of this.#gaps.values()) this.#show(copy, await memory.reload())
  }

  /** Call this when all partitions have been written up to the end of a read. */
  async complete({ topic, topicId, source, range }: EndedRead): Promise<void> {
    const open = this.#gaps.get(`${topic} ${source}`)
    if (open === undefined || range.topicId !== topicId) return
    const { gap, ...whole } = open.fact
    if (gap!.topicId === topicId && gap!.starts.some((start, at) => start > (range.starts[at] ?? 0))) return
    await open.memory.add([whole])
    this.#show(open.copy, open.memory)
  }

  async #enter(topics: readonly string[], committed: readonly GroupOffset[]): Promise<void> {
    const { context, settings, facts } = this.#parts
    // Otherwise the table is a log of the records, which may begin anywhere.
    if (settings.insertMode !== 'upsert' || settings.keyMode === 'kafka') return
    const tables = await context.sourceTables(topics)
    if (tables.length === 0) return
    const routes = groupBy(await facts.about(context.name, ['route']), ({ topic }) => topic)
    const needed = sourceFieldsOf(settings.nameFormat)
    for (const [topic, ofTopic] of groupBy(tables, (table) => table.topic)) {
      const known = {
        topicId: this.#topicIds.get(topic)!,
        committed: committed.filter((one) => one.topic === topic),
        routes: routes.get(topic) ?? [],
        isSole: ofTopic.length === 1
      }
      try {
        const copies = ofTopic.flatMap((table) => {
          const fields = new Map(Object.entries(table.fields))
          if (!needed.every((field) => fields.has(field))) return []
          return { ...table, ...known, name: tableNameOf(settings, table.routedTopic, fields) }
        })
        if (copies.length > 0) this.#due.set(topic, copies)
      } catch (error) {
        // The topic's first record fails in the same way.
        unlessOfTable(error)
      }
    }
  }

  /** Returns whether a table has lost its rows. */
  async #begin(topic: string): Promise<boolean> {
    let hasLoss = false
    for (const copy of this.#due.get(topic) ?? []) {
      const { memory, isLost = false } = await oneAtATime.run(() => beginCopy(this.#parts, copy))
      this.#show(copy, memory)
      hasLoss ||= isLost
    }
    this.#due.delete(topic)
    return hasLoss
  }

  #show(copy: Copy, memory: TableMemory): void {
    const { topic, source } = copy
    const fact = memory.all('fill', topic).find((one) => one.source === source && one.gap !== undefined)
    if (fact === undefined) this.#gaps.delete(`${topic} ${source}`)
    else this.#gaps.set(`${topic} ${source}`, { copy, memory, fact })
    const state = fact === undefined ? null : ({ state: 'stopped', reason: reasonOf(copy) } as const)
    if (this.#reported.has(topic)) this.#parts.context.reportTable(`${source} (missing rows)`, state)
  }
}

function unlessOfTable(error: unknown): void {
  if (!(error instanceof TableError)) throw error
}

function reasonOf({ name, topic, connector, fields }: Copy): string {
  const table = `${fields.schema}.${fields.table}`
  const argument = /^[\w.]+$/.test(table) ? table : `'${table.replaceAll("'", "'\\''")}'`
  return `The table ${tableText(name)} is incomplete, because it may have missed records of ${topic} and has had no whole snapshot since. Run \`gregor connectors snapshot ${connector} ${argument}\`.`
}
