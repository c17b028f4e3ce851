import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { aclEntry, entryOf } from './entry.ts'
import { anyAcl, readAcls } from './read.ts'
import { principalOf } from './words.ts'

export const listAcls = operation({
  name: 'acls list',
  summary: 'Lists the ACLs.',
  route: 'GET /acls',
  permission: { cluster: 'Describe' },
  input: s.object({ principal: s.optional(s.name('List only the ACLs of this principal.')) }),
  result: s.object({
    authorizer: s.boolean('False if the cluster has no authorizer, in which case everything is allowed.'),
    acls: s.array(aclEntry)
  }),
  async run(session, { principal }) {
    const acls = await readAcls(
      session,
      principal === undefined ? anyAcl : { ...anyAcl, principal: principalOf(principal) }
    )
    return { authorizer: acls !== undefined, acls: acls?.map(entryOf) ?? [] }
  }
})
