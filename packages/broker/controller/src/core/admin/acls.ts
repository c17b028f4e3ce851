import {
  type Acl,
  aclFilterOf,
  aclFinder,
  aclProblem,
  aclText,
  aclVersion,
  isHostRange,
  isKnownFilter,
  type MetadataRecord,
  removedAcl
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { AclCreation, CreateAclsRequest, CreateAclsResponseInput } from '@gregor/protocol/messages/create-acls'
import type {
  DeleteAclsFilterResultInput,
  DeleteAclsRequest,
  DeleteAclsResponseInput
} from '@gregor/protocol/messages/delete-acls'
import { raiseFeature } from '../feature-levels.ts'
import { disownedAcl } from '../links/link-rules.ts'
import { type Outcome, REQUEST_RECORDS_MAX } from '../outcome.ts'
import type { ControllerState } from '../state.ts'

interface AclResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

const done: AclResult = { errorCode: ErrorCode.NONE, errorMessage: null }
const invalid = (errorMessage: string): AclResult => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage })
const tooMany = invalid(`A request can change at most ${REQUEST_RECORDS_MAX} ACLs`)

/** CreateAcls (30): all valid ACLs take effect atomically. Creating an existing ACL is not an error. */
export function createAcls(state: ControllerState, { creations }: CreateAclsRequest): Outcome<CreateAclsResponseInput> {
  const rangeSupport = raiseFeature(state, aclVersion, 1)
  let featureRecords: readonly MetadataRecord[] = []
  const added = new Map<string, Acl>()
  const disowned: MetadataRecord[] = []
  const results = creations.map((creation) => {
    const acl = aclOf(creation)
    const problem = aclProblem(acl)
    if (problem !== undefined) return invalid(problem)
    if (isHostRange(creation.host)) {
      if ('code' in rangeSupport) return { errorCode: rangeSupport.code, errorMessage: rangeSupport.message }
      featureRecords = rangeSupport
    }
    const text = aclText(acl)
    if (!state.image.acls.has(text)) added.set(text, acl)
    disowned.push(...disownedAcl(state, text))
    return done
  })
  if (added.size > REQUEST_RECORDS_MAX) return { records: [], response: { results: creations.map(() => tooMany) } }
  const aclRecords = Array.from(added.values(), (acl): MetadataRecord => ({ type: 'acl', acl }))
  return { records: [...featureRecords, ...aclRecords, ...disowned], response: { results } }
}

/** DeleteAcls (31): atomically removes all ACLs that match any filter. */
export function deleteAcls(state: ControllerState, { filters }: DeleteAclsRequest): Outcome<DeleteAclsResponseInput> {
  const findAcls = aclFinder([...state.image.acls.values()])
  const removed = new Set<Acl>()
  const filterResults = filters.map((requested): DeleteAclsFilterResultInput => {
    const filter = aclFilterOf(requested)
    if (!isKnownFilter(filter)) return { ...invalid('The filter has an unknown code'), matchingAcls: [] }
    const matching = findAcls(filter)
    for (const acl of matching) removed.add(acl)
    return { ...done, matchingAcls: matching.map(removedAcl) }
  })
  if (removed.size > REQUEST_RECORDS_MAX) {
    return { records: [], response: { filterResults: filters.map(() => ({ ...tooMany, matchingAcls: [] })) } }
  }
  const records = Array.from(removed, (acl): MetadataRecord => ({ type: 'removeAcl', acl }))
  const disowned = [...removed].flatMap((acl) => disownedAcl(state, aclText(acl)))
  return { records: [...records, ...disowned], response: { filterResults } }
}

function aclOf({ resourcePatternType: patternType, permissionType: permission, ...rest }: AclCreation): Acl {
  return { ...rest, patternType, permission }
}
