import type { AclEntry } from '@gregor/admin/acls'
import type { AclResourceKind } from '@gregor/console-api/responses'

export type Purpose = 'reads' | 'writes' | 'transactional' | 'custom'

export interface Permission {
  readonly operation: string
  readonly resource: AclResourceKind
}

export interface Need extends Permission {
  readonly isOptional?: true
}

/**
 * The minimum permissions for each use case. Read and Write both imply Describe. Idempotence does not require any extra
 * permission (KIP-679).
 */
export const needs: Readonly<Record<Exclude<Purpose, 'custom'>, readonly Need[]>> = {
  reads: [
    { operation: 'Read', resource: 'topic' },
    { operation: 'Read', resource: 'group', isOptional: true }
  ],
  writes: [{ operation: 'Write', resource: 'topic' }],
  transactional: [
    { operation: 'Write', resource: 'topic' },
    { operation: 'Write', resource: 'transactionalId' },
    { operation: 'Read', resource: 'group', isOptional: true }
  ]
}

export interface GrantForm {
  readonly who: string
  readonly names: Readonly<Partial<Record<AclResourceKind, string>>>
  readonly host: string
  readonly deny: boolean
}

/** Returns no ACLs while the form is incomplete. A name that ends with `*` is a prefix. */
export function aclsFor(wanted: readonly Need[], { who, names, host, deny }: GrantForm): AclEntry[] {
  const nameOf = ({ resource }: Need): string =>
    resource === 'cluster' ? 'kafka-cluster' : (names[resource] ?? '').trim()
  if (who.trim() === '' || wanted.some((need) => !need.isOptional && nameOf(need) === '')) return []
  const principal = who.includes(':') ? who.trim() : `User:${who.trim()}`
  return wanted
    .filter((need) => nameOf(need) !== '')
    .map((need) => {
      const prefixed = /.\*$/.test(nameOf(need))
      const name = prefixed ? nameOf(need).slice(0, -1) : nameOf(need)
      const { operation, resource } = need
      return { principal, operation, resource, name, prefixed, host: host.trim() || '*', deny }
    })
}
