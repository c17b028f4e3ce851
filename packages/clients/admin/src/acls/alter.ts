import { checked, ifAllowed, KafkaError } from '@gregor/client'
import { aclText, hostProblem } from '@gregor/metadata/acls'
import { ErrorCode } from '@gregor/protocol'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import { ConflictError } from '../errors.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { aclEntry, aclInput, aclOf, entryOf } from './entry.ts'
import { anyAcl, readAcls, requestFilter, withoutAuthorizer } from './read.ts'
import { aclSentence } from './words.ts'

const input = s.object({ acls: s.array(aclInput, undefined, { min: 1 }) })

export const addAcls = operation({
  name: 'acls add',
  summary: 'Adds ACLs.',
  route: 'POST /acls',
  permission: { cluster: 'Alter' },
  input,
  result: s.object({
    acls: s.array(aclEntry, 'The ACLs that were newly added. To undo the change, remove these ACLs.')
  }),
  async run(session, given) {
    const acls = given.acls.map(aclOf)
    // CreateAcls is not atomic, so validate the ACLs first. If an Allow rule were created but the accompanying Deny
    // rule were rejected, the Allow rule would grant too much access.
    const problem = acls.map(({ host }) => hostProblem(host)).find((each) => each !== undefined)
    if (problem !== undefined) checked(ErrorCode.INVALID_REQUEST, 'the ACLs were not added', problem)
    const before = new Set((await ifAllowed(readAcls(session, anyAcl)))?.map(aclText))
    const { results } = await session.cluster.request(CreateAclsApi, {
      creations: acls.map(({ patternType: resourcePatternType, permission: permissionType, ...acl }) => ({
        ...acl,
        resourcePatternType,
        permissionType
      }))
    })
    const added = acls.filter((_, index) => results[index]?.errorCode === ErrorCode.NONE).map(aclSentence)
    const outcome = added.length === 0 ? 'the ACLs were not added' : `only some ACLs were added (${added.join('; ')})`
    for (const { errorCode, errorMessage } of results) checkChange(errorCode, outcome, errorMessage)
    return { acls: acls.filter((acl) => !before.has(aclText(acl))).map(entryOf) }
  }
})

export const removeAcls = operation({
  name: 'acls remove',
  summary: 'Removes ACLs. Fails if none of them exists.',
  route: 'POST /acls/remove',
  permission: { cluster: 'Alter' },
  input,
  result: s.object({ acls: s.array(aclEntry, 'The ACLs that existed and were removed.') }),
  async run({ cluster }, given) {
    const acls = given.acls.map(aclOf)
    const { filterResults } = await cluster.request(DeleteAclsApi, { filters: acls.map(requestFilter) })
    const removed = filterResults.flatMap(({ errorCode, errorMessage, matchingAcls }, index) => {
      checkChange(errorCode, 'the ACLs were not removed', errorMessage)
      return matchingAcls.length > 0 ? entryOf(acls[index]!) : []
    })
    if (removed.length > 0) return { acls: removed }
    throw new KafkaError('there is no such ACL; `gregor acls list` shows all ACLs', {
      code: ErrorCode.RESOURCE_NOT_FOUND
    })
  }
})

function checkChange(errorCode: number, what: string, message: string | null): void {
  if (errorCode === ErrorCode.SECURITY_DISABLED) throw new ConflictError(`${what}. ${withoutAuthorizer}`)
  checked(errorCode, what, message)
}
