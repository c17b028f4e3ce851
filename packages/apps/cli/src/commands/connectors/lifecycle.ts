import type { Session } from '@gregor/admin'
import { type ConnectorConfig, type ConnectorStatus, problemsIn } from '@gregor/admin/connect'
import { stoppedTables, stopReasons } from '@gregor/admin/jobs'
import { duration, printable } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { CommandError } from '../../errors.ts'
import { printableLines } from '../../format/printable-lines.ts'
import type { Report } from '../../report.ts'
import { type ClientOptions, ConnectClient, connectorPath } from './connect-client.ts'

type State = ConnectorStatus['gregor']['state']

export interface WaitOptions extends ClientOptions {
  /** In milliseconds. */
  readonly wait: number
}

const POLL_MS = 200
/**
 * A task that fails on its first record is briefly in the running state. It must therefore stay running this long to
 * count as a success.
 */
const SETTLE_MS = 1000
/** A table that was stopped before the connector started is shown as stopped until its first retry has succeeded. */
const RETRY_MS = 3000

/**
 * Waits until the connector is in one of the `wanted` states. The report is unhealthy if the connector fails or the
 * wait times out.
 */
export async function awaitState(
  session: Session,
  client: ConnectClient,
  { name, wanted, wait }: { readonly name: string; readonly wanted: readonly State[]; readonly wait: number }
): Promise<Report & { readonly json: ConnectorStatus }> {
  const { clock, pause, stopping } = session
  const startMs = clock.monotonicMs()
  let runningSinceMs: number | undefined
  let stoppedSinceMs: number | undefined
  for (; ; await pause(POLL_MS)) {
    const json = await client.status(name)
    const { state, error } = json.gregor
    const report = (healthy: boolean, rest = '') => {
      return { json, healthy, text: printableLines(`connector ${name}: ${state}${rest}`) }
    }
    const nowMs = clock.monotonicMs()
    const isLate = nowMs - startMs >= wait || stopping.aborted
    runningSinceMs = state === 'running' ? (runningSinceMs ?? nowMs) : undefined
    const isSettled = runningSinceMs === undefined || nowMs - runningSinceMs >= SETTLE_MS
    const stopped = state === 'running' || state === 'failed' ? stoppedTables(json.gregor) : []
    stoppedSinceMs = stopped.length > 0 ? (stoppedSinceMs ?? nowMs) : undefined
    if (stoppedSinceMs !== undefined && nowMs - stoppedSinceMs < RETRY_MS && !isLate) continue
    if (wanted.includes(state) && stopped.length > 0) return report(false, `, but ${stopReasons(stopped)}`)
    if (wanted.includes(state) && (isSettled || isLate)) return report(true)
    if (state === 'failed' && wanted.includes('running')) {
      const advice = `The connector will be restarted automatically. If its config is the cause, run \`gregor connectors update\`.`
      return report(false, `. ${error}\n${advice}`)
    }
    if (wait === 0) return report(true)
    if (isLate) {
      const waited = duration(Math.round(nowMs - startMs))
      return report(false, `, and not ${wanted[0]} after ${waited}${error === null ? '' : `. ${error}`}`)
    }
  }
}

export function warn(session: Session, warnings: readonly string[]): void {
  for (const warning of warnings) session.remark(`warning: ${printableLines(warning)}`)
}

const change =
  (method: 'PUT' | 'POST', action: string, ...wanted: State[]) =>
  async (session: Session, name: string, options: WaitOptions): Promise<Report> => {
    const client = new ConnectClient(session, options)
    await client.call(method, `${connectorPath(name)}/${action}`)
    if (action === 'resume') {
      const config = await client.call<ConnectorConfig>('GET', `${connectorPath(name)}/config`)
      warn(session, problemsIn(await client.validate(config, { connects: false })).warnings)
    }
    return awaitState(session, client, { name, wanted, wait: options.wait })
  }

export const stateChanges = {
  pause: change('PUT', 'pause', 'paused'),
  resume: change('PUT', 'resume', 'running'),
  stop: change('PUT', 'stop', 'stopped'),
  async restart(session: Session, name: string, options: WaitOptions): Promise<Report> {
    const { gregor } = await new ConnectClient(session, options).status(name)
    if (gregor.state === 'paused' || gregor.state === 'stopped')
      throw new CommandError(
        printable(`connector ${name} is ${gregor.state}; start it with \`gregor connectors resume\``)
      )
    return change('POST', 'restart?includeTasks=true', 'running')(session, name, options)
  }
}

interface DeleteOptions extends ClientOptions {
  readonly dropSlot?: boolean
  readonly keepSlot?: boolean
}

/**
 * Asks whether to drop the replication slot before deleting the connector, because only the connector's config has the
 * credentials to drop it.
 */
export async function remove(
  confirm: (question: string) => Promise<boolean>,
  session: Session,
  name: string,
  { dropSlot = false, keepSlot = false, ...options }: DeleteOptions
): Promise<Report> {
  const client = new ConnectClient(session, options)
  const { leavesBehind } = (await client.status(name)).gregor
  if (dropSlot && leavesBehind === null) throw new InvalidInputError(printable(`${name} has no replication slot`))
  const cost = 'Postgres retains its write-ahead log for an unused replication slot, and that log can fill the disk.'
  const question = printable(
    `Deleting ${name} leaves behind ${leavesBehind}. ${cost} Drop the slot and delete the offsets?`
  )
  const cleansUp = dropSlot || (leavesBehind !== null && !keepSlot && (await confirm(question)))
  const path = connectorPath(name) + (cleansUp ? '?cleanup=true' : '')
  const { message } = await client.call<{ readonly message?: string }>('DELETE', path)
  const remains = cleansUp ? null : leavesBehind
  if (remains !== null) {
    const advice = 'Drop the slot with pg_drop_replication_slot() unless another connector will use it.'
    warn(session, [
      `Deleting ${name} left behind ${remains}. ${cost} ${advice} Next time, --drop-slot does this for you.`
    ])
  }
  return {
    json: { name, remains, message },
    text: printable(`deleted connector ${name}${message === undefined ? '' : `. ${message}`}`)
  }
}
