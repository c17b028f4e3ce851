import type { Verdict } from '@gregor/client'
import type { Route } from '@gregor/http'
import { acknowledge } from './acknowledge.ts'
import { take } from './take.ts'

const right = 'Read on the group and the topics'

const acknowledging = (verdict: Verdict, doc: string): Route => ({
  method: 'POST',
  path: `/v1/queues/{group}/${verdict}`,
  doc,
  right: `${right}, as the user who took the records`,
  handle: (request) => acknowledge(request, verdict)
})

export const queueRoutes: readonly Route[] = [
  {
    method: 'POST',
    path: '/v1/queues/{group}/take',
    doc: 'Waits for records of a share group, locks them, and returns each with a receipt.',
    right,
    handle: take
  },
  acknowledging('renew', 'Lets the locks of the receipts in the body begin anew.'),
  acknowledging('accept', 'Marks the records of the receipts as done.'),
  acknowledging('release', 'Gives the records of the receipts back for another try.'),
  acknowledging('reject', 'Gives up on the records of the receipts.')
]
