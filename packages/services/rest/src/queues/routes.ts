import type { Verdict } from '@gregor/client'
import type { Route } from '@gregor/http'
import { acknowledge } from './acknowledge.ts'
import { take } from './take.ts'

const permission = 'Read on the group and the topics'

const acknowledging = (verdict: Verdict, doc: string): Route => ({
  method: 'POST',
  path: `/v1/queues/{group}/${verdict}`,
  doc,
  permission: `${permission}, as the user who took the records`,
  handle: (request) => acknowledge(request, verdict)
})

export const queueRoutes: readonly Route[] = [
  {
    method: 'POST',
    path: '/v1/queues/{group}/take',
    doc: 'Waits for records of a share group, locks them, and returns each with a receipt.',
    permission,
    handle: take
  },
  acknowledging('renew', 'Renews the locks for the receipts in the body.'),
  acknowledging('accept', 'Marks the records for the receipts in the body as processed.'),
  acknowledging('release', 'Releases the records for the receipts in the body, so that they are delivered again.'),
  acknowledging('reject', 'Rejects the records for the receipts in the body, so that they are not delivered again.')
]
