import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { balanceReport, balanceReportFields } from './balance-report.ts'
import { moveProgress, progressOf } from './copies.ts'
import { movingPartitions } from './moves.ts'

export const describeBalance = operation({
  name: 'balance',
  summary: 'Returns the state of the balancer, its planned moves, and the reassignments that are in progress.',
  route: 'GET /balance',
  runsOn: 'controller',
  permission: { cluster: 'Describe' },
  input: s.object({}),
  result: s.object({ ...balanceReportFields, moving: s.array(moveProgress, 'The reassignments in progress.') }),
  async run(session) {
    const moving = await progressOf(session, await movingPartitions(session.cluster))
    return { ...(await balanceReport(session)), moving }
  }
})
