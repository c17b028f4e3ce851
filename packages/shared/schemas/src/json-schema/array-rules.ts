import type { Finding } from '../language.ts'
import type { Shape } from './model.ts'
import { allowsNothing, stricter, type Walk, type Written } from './written.ts'

export function readArray(reader: Shape, written: Written, walk: Walk): Finding[] {
  if (!written.kinds.includes('array')) return []
  const findings = readItems(reader, written, walk)
  if (reader.uniqueItems && !written.shapes.some(({ uniqueItems }) => uniqueItems)) {
    findings.push(stricter('UNIQUE_ITEMS_ADDED', reader, 'requires unique items', walk))
  }
  if (reader.contains !== undefined && !written.shapes.some((writer) => containsEnough(reader, writer, walk))) {
    findings.push(stricter('CONTAINS_NARROWED', reader, 'requires items that match its "contains"', walk))
  }
  return findings
}

function readItems(reader: Shape, { shapes }: Written, walk: Walk): Finding[] {
  const itemAt = (shape: Shape, index: number) => shape.prefixItems?.[index] ?? shape.items
  // One index beyond the end of the longest tuple is also checked. It stands in for all later indexes.
  const last = [reader, ...shapes].reduce((longest, shape) => Math.max(longest, shape.prefixItems?.length ?? 0), 0)
  const findings: Finding[] = []
  for (let index = 0; index <= last; index++) {
    const item = itemAt(reader, index)
    if (item === undefined || shapes.some(({ maxItems }) => maxItems !== undefined && maxItems.value <= index)) break
    const found = walk.read(
      item,
      shapes.map((shape) => itemAt(shape, index))
    )
    if (found.length > 0 && allowsNothing(item)) {
      return [...findings, stricter('ADDITIONAL_ITEMS_REMOVED', reader, `limits the number of items to ${index}`, walk)]
    }
    findings.push(...found)
  }
  return findings
}

function containsEnough(reader: Shape, writer: Shape, walk: Walk): boolean {
  if (writer.contains === undefined || (writer.minContains?.value ?? 1) < (reader.minContains?.value ?? 1)) return false
  if (walk.read(reader.contains!, [writer.contains]).length > 0) return false
  if (reader.maxContains === undefined) return true
  return (
    (writer.maxContains?.value ?? Infinity) <= reader.maxContains.value &&
    walk.read(writer.contains, [reader.contains]).length === 0
  )
}
