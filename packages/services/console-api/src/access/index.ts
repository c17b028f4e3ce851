import { json, type Route } from '@gregor/http'
import { apiPath, route } from '../route.ts'
import { checkAccess, describeAccess } from './acls.ts'
import { lossesOf } from './losses.ts'
import { givePassword } from './users.ts'

const toChange = 'Alter on the cluster'

export const accessRoutes: readonly Route[] = [
  route.get('access', 'Lists users and ACLs.', 'Describe on the cluster', describeAccess),
  route.ask(
    'access/check',
    'Checks whether a principal may perform an operation, and returns the rule that decides.',
    'Describe and DescribeConfigs on the cluster',
    checkAccess
  ),
  route.ask(
    'access/losses',
    'Lists the clients from the last hour that would lose a permission if a change were applied.',
    toChange,
    lossesOf
  ),
  {
    method: 'POST',
    path: apiPath('users'),
    doc: 'Adds a user or replaces a password, and returns the new password.',
    permission: toChange,
    handle: async (request) => json(await givePassword(request), { headers: { 'cache-control': 'no-store' } })
  }
]
