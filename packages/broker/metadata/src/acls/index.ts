export {
  type Acl,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  aclText,
  clusterResourceName,
  wildcard
} from './acl.ts'
export { type AclFilter, aclFilterOf, aclFinder, isKnownFilter, matchesAcl, removedAcl } from './acl-filter.ts'
export { aclProblem } from './acl-problem.ts'
export {
  type AclDecision,
  type AclDefaults,
  AclRules,
  READ_REQUIRES,
  requiredTopicsOf,
  superUsersOf
} from './acl-rules.ts'
export { isAddress, normalHost } from './host.ts'
export { hostMatcher, hostProblem, isHostRange } from './host-pattern.ts'
export { anonymousPrincipal, brokerPrincipal, principalParts, principalText } from './principals.ts'
