import type { Report, Session } from '@gregor/admin'
import { type BalanceReport, describeBalance, type MoveProgress } from '@gregor/admin/moves'
import { count } from '@gregor/base/format'
import { moveText } from '../format/move-text.ts'

export async function showBalance(session: Session): Promise<Report> {
  const json = await describeBalance.run(session, {})
  return { json, text: balanceText(json, json.moving) }
}

const LINES_MAX = 20

/** Whether the cluster is balanced, what moves, why nothing does, and what would move next. */
export function balanceText(report: BalanceReport, moving: readonly MoveProgress[]): string {
  const { moves, notes, stuck } = report
  return [
    balanceHeadline(report, moving.length),
    ...listed(
      `${count(moving.length, 'partition')} ${moving.length === 1 ? 'moves' : 'move'} now:`,
      moving.map(moveText)
    ),
    ...[...new Set(stuck.map(({ broker }) => broker))].flatMap((id) =>
      listed(
        `Broker ${id} has to give all its replicas away, and cannot yet:`,
        stuck.filter(({ broker }) => broker === id).map(({ text }) => text)
      )
    ),
    ...listed(
      `${count(moves.length, 'move')} would ${report.state === 'off' ? 'balance the cluster' : 'follow'}:`,
      moves.map(({ text }) => text)
    ),
    ...listed('Brokers are not quite even, and that is as it should be:', notes)
  ].join('\n')
}

function balanceHeadline({ state, reason, moves, stuck }: BalanceReport, moving: number): string {
  if (moving === 0 && moves.length === 0 && stuck.length === 0) return 'The cluster is balanced.'
  if (state === 'off') {
    return 'The balancer is off: only brokers that are drained or lost for long give replicas away. `gregor configs set broker default gregor.balance.enable=true` turns it on.'
  }
  if (reason !== undefined) return `The balancer waits: ${reason}.`
  return moving > 0 ? 'The cluster is being balanced.' : 'The cluster is not balanced: moves begin within a minute.'
}

function listed(title: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return []
  const more = lines.length - LINES_MAX
  return [
    '',
    title,
    ...lines.slice(0, LINES_MAX).map((line) => `- ${line}`),
    ...(more > 0 ? [`- and ${more} more`] : [])
  ]
}
