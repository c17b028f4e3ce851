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
    doc: 'Waits until records are available to a share group, and then locks those records. Each record is returned with a receipt.',
    permission,
    handle: take
  },
  acknowledging('renew', 'Renews the locks on records. The request body lists the receipts of those records.'),
  acknowledging('accept', 'Marks records as processed. The request body lists the receipts of those records.'),
  acknowledging(
    'release',
    'Releases records so that they are delivered again. The request body lists the receipts of those records. After the last attempt, `?reason=TEXT` is stored in the dead letter.'
  ),
  acknowledging(
    'reject',
    'Rejects records so that they are not delivered again. The request body lists the receipts of those records. `?reason=TEXT` is stored in the dead letter.'
  )
]
