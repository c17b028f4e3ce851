import { callAdminPort } from '../admin-port.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'

export const balanceReportFields = {
  state: s.oneOf(['off', 'waiting', 'moving', 'balanced']),
  reason: s.optional(s.string('The reason why the balancer is waiting.')),
  moves: s.array(
    s.object({
      ...s.partitionFields,
      from: s.integer(),
      to: s.integer(),
      replicas: s.optional(s.array(s.integer(), 'The replicas after the move.')),
      bytes: s.number(),
      text: s.string()
    }),
    'The moves that the balancer plans next.'
  ),
  notes: s.array(s.string(), 'The reasons why the brokers are still unbalanced even though no more moves are planned.'),
  stuck: s.array(
    s.object({ ...s.partitionFields, broker: s.integer(), text: s.string() }),
    'Replicas that must leave their broker but cannot be placed on any other broker.'
  )
}

export type BalanceReport = s.ObjectOf<typeof balanceReportFields>

export async function balanceReport(session: Session): Promise<BalanceReport> {
  return (await callAdminPort<BalanceReport>(session, { runsOn: 'controller', url: '/balance' })).body
}
