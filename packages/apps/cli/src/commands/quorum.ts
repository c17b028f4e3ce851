import type { Session } from '@gregor/admin'
import { describeQuorum } from '@gregor/admin/brokers'
import { time } from '@gregor/base/format'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'

export async function showQuorum(session: Session): Promise<Report> {
  const { quorum } = await describeQuorum.run(session, {})
  const rows = quorum.members.map(({ id, role, logEndOffset, lag, lastCaughtUpMs, directoryId }) => [
    id,
    role,
    logEndOffset,
    lag,
    time(lastCaughtUpMs ?? -1),
    directoryId
  ])
  return {
    json: { quorum },
    text: `leader ${quorum.leader} in epoch ${quorum.epoch}, committed up to offset ${quorum.highWatermark}
${table(['node', 'role', 'end offset', 'lag', 'caught up at', 'directory id'], rows)}`
  }
}
