import { quorumState, type Report, type Session } from '@gregor/admin'
import { table } from '@gregor/admin/format/table'
import { time } from '@gregor/base/format'

/** `gregor quorum`. */
export async function describeQuorum({ cluster }: Session): Promise<Report> {
  const quorum = await quorumState(cluster)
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
