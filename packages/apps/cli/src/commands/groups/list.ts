import type { Session } from '@gregor/admin'
import { listGroups } from '@gregor/admin/groups'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function list(session: Session): Promise<Report> {
  const json = await listGroups.run(session, {})
  for (const message of json.missing) session.remark(`some groups may be missing: ${message}`)
  const rows = json.groups.map((it) => [
    it.id,
    it.state,
    it.type,
    it.protocolType,
    `broker ${it.coordinator}`,
    it.isLagUnknown ? 'unknown' : it.isUpperBound ? `up to ${it.lag}` : it.lag
  ])
  const heads = ['group', 'state', 'type', 'protocol', 'coordinator', 'lag']
  const text = rows.length === 0 ? 'There are no groups.' : table(heads, rows)
  return { json, text, healthy: json.missing.length === 0 }
}
