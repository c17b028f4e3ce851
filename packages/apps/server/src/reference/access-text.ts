import { type Need, resourceWords } from '@gregor/kafka-api'

/** Formats the ACLs that an API requires: `Write on topic; Write on transactional id (transactional batches)`. */
export function accessText(needs: readonly Need[]): string {
  return needs
    .map(({ rights, when, hides = false }) => {
      const names = new Set(rights.map(({ name }) => name))
      const wanted =
        names.size === 1
          ? `${rights[0]!.name} on ${rights.map(({ resource }) => resourceWords[resource]).join(' or ')}`
          : rights.map(({ name, resource }) => `${name} on ${resourceWords[resource]}`).join(' or ')
      const remarks = [when, hides ? 'otherwise omitted' : undefined].filter((remark) => remark !== undefined)
      return remarks.length === 0 ? wanted : `${wanted} (${remarks.join('; ')})`
    })
    .join('; ')
}
