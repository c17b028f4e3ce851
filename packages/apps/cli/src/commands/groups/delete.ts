import type { Session } from '@gregor/admin'
import { deleteGroup } from '@gregor/admin/groups'
import { KafkaError } from '@gregor/client'
import type { Report } from '../../report.ts'

/** Deletes as many of the groups as possible, and fails if a broker rejected any deletion. */
export async function deleteAll(session: Session, ids: readonly string[]): Promise<Report> {
  const deleted: string[] = []
  const failures: string[] = []
  for (const group of new Set(ids)) {
    try {
      deleted.push((await deleteGroup.run(session, { group })).deleted)
    } catch (error) {
      if (!(error instanceof KafkaError) || error.code === undefined) throw error
      failures.push(error.message)
    }
  }
  const text = `deleted: ${deleted.join(', ')}`
  if (failures.length === 0) return { json: { deleted }, text }
  throw new KafkaError(`${failures.join('; ')}${deleted.length === 0 ? '' : ` (${text})`}`)
}
