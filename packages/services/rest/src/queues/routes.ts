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
    doc: "Waits for a share group's records and locks them. Returns each record with a receipt.",
    permission,
    handle: take
  },
  acknowledging('renew', 'Renews record locks. The body lists the receipts of the records.'),
  acknowledging('accept', 'Marks records as processed. The body lists their receipts.'),
  acknowledging('release', 'Releases records so that they are delivered again. The body lists their receipts.'),
  acknowledging('reject', 'Rejects records so that they are not delivered again. The body lists their receipts.')
]
