import type { Session } from '@gregor/admin'
import { deleteOffsets } from '@gregor/admin/groups'
import { count } from '@gregor/base/format'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function deleteOffsetsOf(
  session: Session,
  group: string,
  { topic: topics }: { readonly topic: readonly string[] }
): Promise<Report> {
  const json = await deleteOffsets.run(session, { group, topics })
  const rows = json.deleted.map(({ topic, partition, offset }) => [topic, partition, offset])
  const text = `${table(['topic', 'partition', 'offset'], rows)}\nDeleted ${count(rows.length, 'offset')} of group ${group}.`
  return { json, text }
}
