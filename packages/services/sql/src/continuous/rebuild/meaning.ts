/**
 * Compares plans by their SQL. Two plans that run the same statements over the same columns have the same state, so
 * this never takes a real change for none. It may miss that two different texts mean the same.
 */
import type { TableDefinition } from '../../tables/table.ts'
import type { Plan, PlanInput } from '../plan/plan.ts'

const CHANGES_STATE = /^\s*(?:INSERT|MERGE|UPDATE|DELETE)\b/
/** Matches strings and quoted names too, so that an id inside one is left alone. */
const ID = /'(?:[^']|'')*'|"(?:[^"]|"")*"|__c\d+\b/g

/** The statements of a step up to the last one that changes the state. The others only compute the output. */
const stateStepOf = ({ step }: Plan): readonly string[] =>
  step.slice(0, step.findLastIndex((sql) => CHANGES_STATE.test(sql)) + 1)

/** Whether the state depends on an input. For example, a stream that looks up rows in a table keeps only the table. */
export const feedsState = (plan: Plan, { stepTable }: PlanInput): boolean =>
  stateStepOf(plan).some((sql) => new RegExp(String.raw`\b${stepTable}\b`).test(sql))

export function stateMeaningOf(plan: Plan): string {
  const inputs = plan.inputs.filter((input) => feedsState(plan, input))
  return meaningOf(plan, inputs, stateStepOf(plan))
}

export function wholeMeaningOf(plan: Plan): string {
  const { select, columns, key } = plan.output
  return JSON.stringify([meaningOf(plan, plan.inputs, [...plan.step, select]), columns, key])
}

/** Whether the second plan closes its windows when the first does. A late rule is a condition on the time, and filters. */
export function closesAlike(before: Plan, after: Plan): boolean {
  const rulesOf = ({ inputs }: Plan): string[] =>
    inputs.flatMap(({ isLate }) => isLate?.split(/ AND TRY\(|\)$/)[0] ?? [])
  return rulesOf(before).every((rule) => rulesOf(after).includes(rule))
}

/** Ids are numbered in the order of their first use, because any other column of the query shifts them. */
function meaningOf({ state }: Plan, inputs: readonly PlanInput[], statements: readonly string[]): string {
  const numbers = new Map<string, number>()
  const renumbered = (sql: string): string =>
    sql.replaceAll(ID, (token) => {
      if (!token.startsWith('__c')) return token
      if (!numbers.has(token)) numbers.set(token, numbers.size)
      return `__c${numbers.get(token)}`
    })
  const tables = state.map(({ name, columns, key }) => [
    name,
    columns.map((column) => [renumbered(column.name), column.type]),
    key.map(renumbered)
  ])
  const reads = inputs.map(({ table, ...input }) => [input, readingOf(table, input.columns)])
  return JSON.stringify([tables, reads, statements.map(renumbered)])
}

/** What decides the values of the columns, apart from their names and types. */
export function readingOf(table: TableDefinition, columns: PlanInput['columns']) {
  const { topic, wholeValue, envelope, eventTime, hasKeySchema, keyType } = table
  const readsKey = columns.some(({ name }) => name === '_key')
  return [topic, wholeValue, envelope, eventTime, readsKey && [hasKeySchema, keyType]]
}
