import {
  type Acl,
  aclFilterOf,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  aclText,
  aclVersion,
  clusterResourceName,
  hostProblem,
  isHostRange,
  isKnownFilter,
  isOf,
  matchesAcl,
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
  const results = creations.map((creation) => {
    const problem = problemOf(creation)
    if (problem !== undefined) return invalid(problem)
    if (isHostRange(creation.host)) {
      if ('code' in rangeSupport) return { errorCode: rangeSupport.code, errorMessage: rangeSupport.message }
      featureRecords = rangeSupport
    }
    const acl = aclOf(creation)
    const text = aclText(acl)
    if (!state.image.acls.has(text)) added.set(text, acl)
    return done
  })
  if (added.size > REQUEST_RECORDS_MAX) return { records: [], response: { results: creations.map(() => tooMany) } }
  const aclRecords = Array.from(added.values(), (acl): MetadataRecord => ({ type: 'acl', acl }))
  return { records: [...featureRecords, ...aclRecords], response: { results } }
}

/** DeleteAcls (31): atomically removes all ACLs that match any filter. */
export function deleteAcls(
  { image }: ControllerState,
  { filters }: DeleteAclsRequest
): Outcome<DeleteAclsResponseInput> {
  const removed = new Set<Acl>()
  const filterResults = filters.map((requested): DeleteAclsFilterResultInput => {
    const filter = aclFilterOf(requested)
    if (!isKnownFilter(filter)) return { ...invalid('The filter has an unknown code'), matchingAcls: [] }
    const matching = [...image.acls.values()].filter((acl) => matchesAcl(filter, acl))
    for (const acl of matching) removed.add(acl)
    return { ...done, matchingAcls: matching.map(removedAcl) }
  })
  if (removed.size > REQUEST_RECORDS_MAX) {
    return { records: [], response: { filterResults: filters.map(() => ({ ...tooMany, matchingAcls: [] })) } }
  }
  const records = Array.from(removed, (acl): MetadataRecord => ({ type: 'removeAcl', acl }))
  return { records, response: { filterResults } }
}

function problemOf(creation: AclCreation): string | undefined {
  const { resourceType, resourceName, resourcePatternType, principal, operation, permissionType } = creation
  const isCode = (codes: Readonly<Record<string, number>>, code: number): boolean =>
    isOf(codes, code) && code !== AclResourceType.any
  if (!isCode(AclResourceType, resourceType)) return `Invalid resourceType ${resourceType}`
  if (resourcePatternType !== AclPatternType.literal && resourcePatternType !== AclPatternType.prefixed) {
    return `Invalid patternType ${resourcePatternType}`
  }
  if (!isCode(AclOperation, operation)) return `Invalid operation ${operation}`
  if (!isCode(AclPermission, permissionType)) return `Invalid permissionType ${permissionType}`
  if (resourceName === '') return 'Resource name should not be empty'
  if (resourceType === AclResourceType.cluster && resourceName !== clusterResourceName) {
    return `The only valid name for the CLUSTER resource is ${clusterResourceName}`
  }
  if (!principal.includes(':')) {
    return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`
  }
  return hostProblem(creation.host)
}

function aclOf({ resourcePatternType: patternType, permissionType: permission, ...rest }: AclCreation): Acl {
  return { ...rest, patternType, permission }
}
