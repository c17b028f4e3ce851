import { sizeText } from '@gregor/base/format'
import type { ChildContext } from '@gregor/runtime/child'
import { SqlError } from '../../sql-error.ts'
import { askBroker } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'

export interface StateSize {
  readonly bytes: number
  readonly diskBytes: number
}

/** Returns a function that throws if the state in memory or on disk is larger than the broker allows. */
export async function stateCheck(
  context: Pick<ChildContext, 'call'>,
  plan: Plan,
  name?: string
): Promise<(size: StateSize) => void> {
  const max = await askBroker(context, 'sql.stateBytesMax', null)
  const check = (what: string, bytes: number, bytesMax: number, setting: string): void => {
    if (bytes <= bytesMax) return
    const sizes = `${sizeText(bytes)}, and ${setting} allows ${sizeText(bytesMax)}`
    throw new SqlError('limit', `The query's ${what} has grown to ${sizes}. ${adviceFor(plan, name)}`)
  }
  return ({ bytes, diskBytes }) => {
    check('state', bytes, max.bytes, 'sql.state.max.bytes')
    check('state on disk', diskBytes, max.diskBytes, 'sql.state.disk.max.bytes')
  }
}

function adviceFor({ state, canForget }: Plan, name: string | undefined): string {
  const keepsAllRecords = !canForget && state.some((table) => table.aging && /_(?:left|right)_rows$/.test(table.name))
  if (keepsAllRecords)
    return "Its join keeps all records, because a later change can affect any of them. Raise that setting, join each record once in a stream (ASOF JOIN gives it the row of its time) and aggregate that stream, or create the view WITH (refresh = '10s')."
  const flink = name === undefined ? '' : ` You can also move the query to Flink with \`gregor sql flink ${name}\`.`
  return `Raise that setting, or limit the state with a window or the retention option.${flink}`
}
