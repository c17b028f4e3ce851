import { err, ok } from '@gregor/base'
import {
  type Acl,
  AclPermission,
  aclText,
  aclVersion,
  isHostRange,
  kinds,
  type Link,
  type MetadataRecord,
  ownedAclsOf
} from '@gregor/metadata'
import { raiseFeature } from '../feature-levels.ts'
import type { ControllerState } from '../state.ts'
import type { Consequences } from '../tier/tier-configs.ts'

/** Adds missing ACLs. Removes ACLs that the link created if they no longer exist at the source. */
export function copyAcls(state: ControllerState, link: Link, acls: readonly Acl[]): Consequences {
  const { image } = state
  // The request may come from a broker that has not yet seen the promotion.
  if (link.state === 'ended') return ok([])
  const wanted = new Map(acls.map((acl) => [aclText(acl), acl]))
  const raised = acls.some(({ host }) => isHostRange(host)) ? raiseFeature(state, aclVersion, 1) : []
  if ('code' in raised) return err(raised)
  const missing = [...wanted.values()].filter((acl) => !image.acls.has(aclText(acl)))
  const obsolete = ownedAclsOf(image, link.name)
    .filter((text) => !wanted.has(text))
    .map((text) => image.acls.get(text)!)
  const add = (acl: Acl): MetadataRecord[] => [kinds.aclOwners.record(aclText(acl), link.name), { type: 'acl', acl }]
  const remove = (acl: Acl): MetadataRecord[] => [
    { type: 'removeAcl', acl },
    kinds.aclOwners.record(aclText(acl), undefined)
  ]
  // The records may span several log entries. This order ensures that no intermediate state grants more access than the
  // old or the new ACLs.
  return ok([
    ...raised,
    ...missing.filter(isDeny).flatMap(add),
    ...obsolete.filter(isAllow).flatMap(remove),
    ...missing.filter(isAllow).flatMap(add),
    ...obsolete.filter(isDeny).flatMap(remove)
  ])
}

const isAllow = ({ permission }: Acl): boolean => permission === AclPermission.allow
const isDeny = (acl: Acl): boolean => !isAllow(acl)
