import { type Need, resourceWords } from '@gregor/kafka-api'

/** Formats the ACLs that an API requires: `Write on topic; Write on transactional id (transactional batches)`. */
export function accessText(needs: readonly Need[]): string {
  return needs
    .map(({ permissions, when, hides = false }) => {
      const names = new Set(permissions.map(({ name }) => name))
      const wanted =
        names.size === 1
          ? `${permissions[0]!.name} on ${permissions.map(({ resource }) => resourceWords[resource]).join(' or ')}`
          : permissions.map(({ name, resource }) => `${name} on ${resourceWords[resource]}`).join(' or ')
      const remarks = [when, hides ? 'otherwise omitted' : undefined].filter((remark) => remark !== undefined)
      return remarks.length === 0 ? wanted : `${wanted} (${remarks.join('; ')})`
    })
    .join('; ')
}
