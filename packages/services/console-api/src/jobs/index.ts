import { permissions, type Route } from '@gregor/http'
import { route } from '../route.ts'
import type { JobPermissions } from './responses.ts'

/** The jobs page reads and changes jobs through the admin API. */
export const jobsRoutes: readonly Route[] = [
  route.get(
    'job-permissions',
    'Tells whether the caller may change the jobs of other users.',
    'None',
    ({ caller }): JobPermissions => ({ denied: { changeOthers: caller.lacks(permissions.cluster.alter) } })
  )
]
