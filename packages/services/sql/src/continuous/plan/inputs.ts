import { unsupported } from '../../syntax/analysis/relation.ts'
import { hiddenColumnsOf } from '../../tables/change-events.ts'
import { escapedKeyColumn, keyColumnOf, metadataColumns, type TableDefinition } from '../../tables/table.ts'
import type { PlanInput } from './plan.ts'

/** What the stages require of one topic. */
export class Input {
  readonly table: TableDefinition
  readonly role: PlanInput['role']
  readonly stepTable: string
  readonly used = new Set(['_partition', '_offset', '_timestamp'])
  readonly incomplete: string[] = []
  readsVersions = false
  readonly #lateConditions = new Set<string>()
  #eventTime: string | undefined

  constructor(table: TableDefinition, role: PlanInput['role'], stepTable: string) {
    this.table = table
    this.role = role
    this.stepTable = stepTable
    if (role === 'table') this.used.add('_key').add(keyColumnOf(table)).add('_value')
  }

  setEventTime(time: string, isLate: string | undefined): void {
    if (this.#eventTime !== undefined && this.#eventTime !== time)
      throw unsupported(
        `The query uses both ${this.#eventTime} and ${time} as the event time of ${this.table.topic}. Use the same time in its windows and joins, or split it into two queries.`
      )
    this.#eventTime = time
    if (isLate !== undefined) this.#lateConditions.add(isLate)
  }

  describe(): PlanInput {
    const { table, role, stepTable } = this
    return {
      table,
      role,
      stepTable,
      columns: [...table.columns, ...metadataColumns, escapedKeyColumn, ...hiddenColumnsOf(table)].filter(({ name }) =>
        this.used.has(name)
      ),
      ...(this.readsVersions && { readsVersions: true }),
      ...(this.incomplete.length > 0 && { incomplete: this.incomplete.join(' UNION ') }),
      ...(this.#eventTime !== undefined && { eventTime: this.#eventTime }),
      ...(this.#lateConditions.size > 0 && { isLate: `(${[...this.#lateConditions].join(' OR ')})` })
    }
  }
}

/** A topic is read once for each role, no matter how many times the query refers to it. */
export class Inputs {
  readonly all: Input[] = []

  of(table: TableDefinition, role: PlanInput['role']): Input {
    const known = this.all.find((input) => input.table.topic === table.topic && input.role === role)
    if (known && JSON.stringify(known.table.columns) !== JSON.stringify(table.columns))
      throw unsupported(
        `The query reads ${table.topic} both with and without latest(), which unwraps its change events. Choose one.`
      )
    if (known) return known
    const input = new Input(table, role, `input_${this.all.length}`)
    this.all.push(input)
    return input
  }
}
