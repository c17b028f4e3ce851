import { SqlError } from '../../sql-error.ts'
import type { Plan } from '../plan/plan.ts'
import type { InputStart } from '../query-config.ts'
import type { OptionName } from './options.ts'
import type { CreateStatement } from './parse.ts'

/** Rejects options that would have no effect on this plan. */
export function checkOptions({ kind, optionPositions, options }: CreateStatement, plan: Plan): void {
  const refuse = (name: OptionName, reason: string): void => {
    const position = optionPositions[name]
    if (position !== undefined) throw new SqlError('invalid', `The option ${name} ${reason}. Remove it.`, position)
  }
  if (options.refreshMs !== undefined)
    for (const name of ['lateness', 'idle', 'retention', 'start'] as const)
      refuse(name, 'has no effect with refresh, because each refresh reads all records that the SELECT asks for')
  if (plan.inputs.every(({ eventTime }) => eventTime === undefined))
    for (const name of ['lateness', 'idle'] as const)
      refuse(name, 'has no effect, because this query does not use event time')
  if (options.start === 'latest' && plan.inputs.every(({ role }) => role === 'table'))
    refuse('start', 'has no effect, because a table is always read from its beginning')
  if ((options.tasks ?? 1) > 1 && (kind === 'view' || plan.state.length > 0))
    refuse('tasks', 'applies only to stateless streams, such as filters')
}

export function checkTaskCount({ options, optionPositions }: CreateStatement, starts: readonly InputStart[]): void {
  const partitions = Math.max(...starts.map(({ offsets }) => offsets.length))
  if ((options.tasks ?? 1) <= partitions) return
  const message = `Each task needs an input partition, so the tasks option can be at most ${partitions}.`
  throw new SqlError('invalid', message, optionPositions.tasks)
}
