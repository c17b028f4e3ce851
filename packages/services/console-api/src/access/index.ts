import { json, type Route } from '@gregor/http'
import { checkAccess, describeAccess } from './acls.ts'
import { lossesOf } from './losses.ts'
import { givePassword } from './users.ts'

const toChange = 'Alter on the cluster'

export const accessRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/console/api/access',
    doc: 'Lists users and ACLs.',
    permission: 'Describe on the cluster',
    handle: async (request) => json(await describeAccess(request))
  },
  {
    method: 'POST',
    path: '/console/api/access/check',
    doc: 'Checks whether a principal may perform an operation, and returns the rule that decides.',
    permission: 'Describe and DescribeConfigs on the cluster',
    isReadOnly: true,
    handle: async (request) => json(await checkAccess(request))
  },
  {
    method: 'POST',
    path: '/console/api/access/losses',
    doc: 'Lists the callers of the last hour that would lose a permission through a change.',
    permission: toChange,
    isReadOnly: true,
    handle: async (request) => json(await lossesOf(request))
  },
  {
    method: 'POST',
    path: '/console/api/users',
    doc: 'Adds a user or replaces a password, and returns the new password.',
    permission: toChange,
    handle: async (request) => json(await givePassword(request), { headers: { 'cache-control': 'no-store' } })
  }
]
