import type { Config, SourceOffset, TableState } from '../../../kit/index.ts'
import { fullName, type TableName } from '../settings.ts'
import { offsetsWith, partitionOf } from './entries.ts'

/** A name that no captured table has any longer, so that its topic and its copies are stale. */
export interface GoneTable extends TableName {
  readonly topic: string
  /** Continues a sentence that begins with the name. */
  readonly cause: string
}

export const goneOffset = (config: Config, name: string, table: GoneTable | undefined): SourceOffset => ({
  partition: partitionOf(config, { gone: name }),
  offset: table ? { ...table } : null
})

export const goneTablesOf = (config: Config, offsets: readonly SourceOffset[]): GoneTable[] =>
  offsetsWith(config, offsets, 'gone').map(({ offset }) => offset as unknown as GoneTable)

export const goneText = (table: GoneTable, connector: string): string =>
  `${fullName(table)} ${table.cause}, so the topic ${table.topic} and its copies keep outdated rows. To dismiss this, run \`gregor connectors forget ${connector}\`.`

/** Remembers these names until the user forgets or excludes them, or a table has them again. */
export class GoneTables {
  readonly #config: Config
  readonly #byName: Map<string, GoneTable>
  readonly #unsaved = new Set<string>()
  readonly #onChange: (name: string) => void

  constructor(config: Config, offsets: readonly SourceOffset[], onChange: (name: string) => void) {
    this.#config = config
    this.#byName = new Map(goneTablesOf(config, offsets).map((table) => [fullName(table), table]))
    this.#onChange = onChange
    for (const name of this.#byName.keys()) onChange(name)
  }

  get names(): Iterable<string> {
    return this.#byName.keys()
  }

  get hasUnsaved(): boolean {
    return this.#unsaved.size > 0
  }

  add({ schema, name, topic }: Omit<GoneTable, 'cause'>, cause: string): void {
    const table = { schema, name, topic, cause }
    if (this.#byName.has(fullName(table))) return
    this.#byName.set(fullName(table), table)
    this.#touch(fullName(table))
  }

  retain(isGone: (table: TableName) => boolean): void {
    for (const [name, table] of this.#byName) {
      if (isGone(table)) continue
      this.#byName.delete(name)
      this.#touch(name)
    }
  }

  takeOffsets(): SourceOffset[] {
    const offsets = Array.from(this.#unsaved, (name) => goneOffset(this.#config, name, this.#byName.get(name)))
    this.#unsaved.clear()
    return offsets
  }

  stateOf(name: string, connector: string): TableState | undefined {
    const table = this.#byName.get(name)
    return table && { state: 'gone', reason: goneText(table, connector) }
  }

  #touch(name: string): void {
    this.#unsaved.add(name)
    this.#onChange(name)
  }
}
