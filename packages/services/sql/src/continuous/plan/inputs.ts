import { unsupported } from '../../syntax/analysis/relation.ts'
import { hiddenColumnsOf } from '../../tables/change-events.ts'
import { escapedKeyColumn, keyColumnOf, metadataColumns, type TableDefinition } from '../../tables/table.ts'
import type { PlanInput } from './plan.ts'
import type { LateRule } from './stage.ts'

/** What the stages require of one topic. */
export class Input {
  readonly table: TableDefinition
  readonly role: PlanInput['role']
  readonly stepTable: string
  readonly used = new Set(['_partition', '_offset', '_timestamp'])
  readonly incomplete: string[] = []
  readsVersions = false
  acceptsNoTime = false
  readonly #late = { isLate: new Set<string>(), isPartlyLate: new Set<string>() }
  #eventTime: string | undefined

  constructor(table: TableDefinition, role: PlanInput['role'], stepTable: string) {
    this.table = table
    this.role = role
    this.stepTable = stepTable
    if (role === 'table') this.used.add('_key').add(keyColumnOf(table)).add('_value')
  }

  setEventTime(time: string): void {
    if (this.#eventTime !== undefined && this.#eventTime !== time)
      throw unsupported(
        `The query uses both ${this.#eventTime} and ${time} as the event time of ${this.table.topic}. Use the same time in its windows and joins, or split it into two queries.`
      )
    this.#eventTime = time
  }

  addLateRule(time: string, rule: LateRule): void {
    // A filter that fails does not excuse a record. It may rely on another one that could not be applied here.
    const passes = (rule.where ?? []).map((sql) => ` AND TRY((${sql}) IS TRUE) IS NOT FALSE`).join('')
    for (const name of ['isLate', 'isPartlyLate'] as const)
      if (rule[name]) this.#late[name].add(`${rule[name](time)}${passes}`)
  }

  describe(): PlanInput {
    const { table, role, stepTable } = this
    const { isLate, isPartlyLate } = this.#late
    return {
      table,
      role,
      stepTable,
      columns: [...table.columns, ...metadataColumns, escapedKeyColumn, ...hiddenColumnsOf(table)].filter(({ name }) =>
        this.used.has(name)
      ),
      ...(this.acceptsNoTime && { acceptsNoTime: true }),
      ...(this.readsVersions && { readsVersions: true }),
      ...(this.incomplete.length > 0 && { incomplete: this.incomplete.join(' UNION ') }),
      ...(this.#eventTime !== undefined && { eventTime: this.#eventTime }),
      ...(isLate.size > 0 && { isLate: `(${[...isLate].join(' OR ')})` }),
      ...(isPartlyLate.size > 0 && { isPartlyLate: `(${[...isPartlyLate].join(' OR ')})` })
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
