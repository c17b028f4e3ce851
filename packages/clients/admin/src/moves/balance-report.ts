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

/** The controller queries all brokers before it plans. */
const PLAN_TIMEOUT_MS = 10_000

export async function balanceReport(session: Session): Promise<BalanceReport> {
  // On a broker that runs 0.3.0, only the admin API passes the request on to the controller.
  const url = session.nodeId === undefined ? '/admin/v1/balance' : '/balance'
  return (await callAdminPort<BalanceReport>(session, { runsOn: 'any broker', url, timeoutMs: PLAN_TIMEOUT_MS })).body
}
