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
    'Checks whether a principal may perform an operation. Returns the rule that allows or denies it.',
    'Describe and DescribeConfigs on the cluster',
    checkAccess
  ),
  route.ask(
    'access/losses',
    'Lists the clients that would lose a permission if a change were applied. Only clients that were active in the last hour are considered.',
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
