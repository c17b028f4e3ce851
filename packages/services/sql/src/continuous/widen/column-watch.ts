import type { WantedFields } from '../../syntax/wanted-fields.ts'
import { SchemaOutgrown } from '../../tables/decode/schema-guard.ts'
import { changeOf } from '../../tables/inferred/changes.ts'
import { Findings, mayWiden } from '../../tables/inferred/findings.ts'
import { latestOf } from '../../tables/latest.ts'
import { withFieldType } from '../../tables/schema-changes.ts'
import type { TableDefinition } from '../../tables/table.ts'
import type { Plan, PlanInput } from '../plan/plan.ts'
import { RebuildNeeded } from '../run/input-errors.ts'

/** Stops a step before it consumes a record that needs wider columns. */
export class ColumnWatch {
  readonly findings: Findings | undefined
  readonly #input: PlanInput
  readonly #table: TableDefinition
  readonly #wanted: WantedFields

  constructor({ tables, wanted }: Pick<Plan, 'tables' | 'wanted'>, input: PlanInput) {
    this.findings = mayWiden(input.table) ? new Findings(input.table, wanted) : undefined
    this.#input = input
    this.#table = tables.get(input.table.topic)!
    this.#wanted = wanted
  }

  /** Waits until records are decoded, and throws `RebuildNeeded` with a wider table if one of them needs it. */
  async check<Loaded>(loading: Promise<Loaded>): Promise<Loaded> {
    const loaded = await loading.catch((error: unknown) => {
      if (!(error instanceof SchemaOutgrown)) throw error
      throw new RebuildNeeded(error.message, { tables: [withFieldType(this.#table, error.path, error.type)] })
    })
    const wider = this.findings?.widen(this.#table) ?? this.#table
    if (wider === this.#table) return loaded
    const { table, columns } = this.#input
    const read = new Set(columns.map(({ name }) => name))
    const change = changeOf(table, table.envelope ? latestOf(wider) : wider, read, this.#wanted)
    // Without a change, the misfits are bad records.
    if (change === undefined) return loaded
    throw new RebuildNeeded(`Topic ${table.topic} ${change}.`, { tables: [wider] })
  }
}
