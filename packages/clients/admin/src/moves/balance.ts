import { nodeOperation } from '../node-operation.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { moveProgress, progressOf } from './copies.ts'
import { movingPartitions } from './moves.ts'

const balanceReportFields = {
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

const common = { route: 'GET /balance', permission: { cluster: 'Describe' }, input: s.object({}) } as const

/** The part of `describeBalance` that only the controller knows. The command line gets it from the same route. */
export const planBalance = nodeOperation({
  ...common,
  name: 'balance plan',
  summary: 'Returns the replicas that the balancer would move.',
  runsOn: 'controller',
  // The controller queries all brokers before it plans.
  timeoutMs: 10_000,
  result: s.object(balanceReportFields)
})

export const describeBalance = operation({
  ...common,
  name: 'balance',
  summary: 'Returns the state of the balancer, its planned moves, and the reassignments that are in progress.',
  result: s.object({ ...balanceReportFields, moving: s.array(moveProgress, 'The reassignments in progress.') }),
  async run(session) {
    const moving = await progressOf(session, await movingPartitions(session.cluster))
    return { ...(await planBalance.run(session, {})), moving }
  }
})
