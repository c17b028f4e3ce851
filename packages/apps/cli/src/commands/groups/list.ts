import type { Report, Session } from '@gregor/admin'
import { table } from '@gregor/admin/format/table'
import { listGroups } from '@gregor/admin/groups'

export async function list(session: Session): Promise<Report> {
  const json = await listGroups.run(session, {})
  for (const message of json.missing) session.remark(`some groups may be missing: ${message}`)
  const rows = json.groups.map(({ id, state, type, protocolType, coordinator, lag }) => [
    id,
    state,
    type,
    protocolType,
    `broker ${coordinator}`,
    lag
  ])
  const heads = ['group', 'state', 'type', 'protocol', 'coordinator', 'lag']
  return {
    json,
    text: rows.length === 0 ? 'There are no groups.' : table(heads, rows),
    healthy: json.missing.length === 0
  }
}
