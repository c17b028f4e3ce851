import type { Session } from '@gregor/admin'
import { enableQueues, ShareLevel } from '@gregor/admin/queues'
import type { Report } from '../../report.ts'

export async function enable(session: Session, { dryRun }: { readonly dryRun?: boolean }): Promise<Report> {
  const json = await enableQueues.run(session, { dryRun })
  if (json.before >= ShareLevel.deadLetters)
    return { json, text: `Share groups and dead letters are already on (share.version ${json.level}).` }
  const state = dryRun === true ? 'can be turned on. Nothing was changed' : `are on (share.version ${json.level})`
  return { json, text: `Share groups and dead letters ${state}.` }
}
