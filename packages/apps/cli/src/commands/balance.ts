import type { Session } from '@gregor/admin'
import { type BalanceReport, describeBalance, type MoveProgress } from '@gregor/admin/moves'
import { groupBy } from '@gregor/base'
import { count } from '@gregor/base/format'
import { moveText } from '../format/move-text.ts'
import { bullets } from '../format/table.ts'
import type { Report } from '../report.ts'

export async function showBalance(session: Session): Promise<Report> {
  const json = await describeBalance.run(session, {})
  return { json, text: balanceText(json, json.moving) }
}

export function balanceText(report: BalanceReport, moving: readonly MoveProgress[]): string {
  const { moves, notes, stuck } = report
  const byBroker = groupBy(stuck, ({ broker }) => broker)
  const planned = `${count(moves.length, 'move')} ${report.state === 'off' ? 'would balance the cluster' : 'planned'}:`
  const textsOf = (items: readonly { readonly text: string }[]): string[] => items.map(({ text }) => text)
  return [
    balanceHeadline(report, moving.length),
    ...listed(`${count(moving.length, 'partition is', 'partitions are')} being moved:`, moving.map(moveText)),
    ...[...byBroker].flatMap(([id, own]) =>
      listed(`These replicas must leave broker ${id} but cannot be moved yet:`, textsOf(own))
    ),
    ...listed(planned, textsOf(moves)),
    ...listed('The brokers are not perfectly balanced, for these reasons:', notes)
  ].join('\n')
}

function balanceHeadline({ state, reason, moves, stuck }: BalanceReport, moving: number): string {
  if (moving === 0 && moves.length === 0 && stuck.length === 0) return 'The cluster is balanced.'
  if (state === 'off') {
    return 'The balancer is off, so replicas are moved only from brokers that are being drained or have been down for a long time. To turn it on, run `gregor configs set broker default gregor.balance.enable=true`.'
  }
  if (reason !== undefined) return `The balancer is waiting: ${reason}.`
  if (moving > 0) return 'The cluster is being balanced.'
  return 'The cluster is not balanced. Moves will start within a minute.'
}

function listed(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ['', title, ...bullets(lines)]
}
