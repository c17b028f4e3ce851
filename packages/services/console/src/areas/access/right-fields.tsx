import type { AclResourceKind } from '@gregor/console-api/responses'
import type { Signal } from '@preact/signals'
import { Select } from '../../ui/index.ts'
import type { Permission } from './purposes.ts'
import { kinds } from './rules.ts'

const resources = Object.entries(kinds).map(([kind, { words }]) => [kind as AclResourceKind, words] as const)

export function PermissionFields(props: { readonly permission: Signal<Permission>; readonly withAll?: boolean }) {
  const { permission, withAll = false } = props
  const { operation, resource } = permission.value
  const operationsOn = (kind: AclResourceKind): string[] => [...kinds[kind].operations, ...(withAll ? ['All'] : [])]
  function choose(kind: AclResourceKind): void {
    const possible = operationsOn(kind)
    permission.value = { resource: kind, operation: possible.includes(operation) ? operation : possible[0]! }
  }
  return (
    <>
      <Select
        label="Operation"
        options={operationsOn(resource)}
        value={operation}
        onChange={(chosen) => (permission.value = { resource, operation: chosen })}
      />
      <Select label="Resource" options={resources} value={resource} onChange={choose} />
    </>
  )
}
