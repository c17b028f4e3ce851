import type { Finding } from '../language.ts'
import type { Shape } from './model.ts'
import { allowsNothing, stricter, type Walk, withAlternatives, type Written } from './written.ts'

export function readArray(reader: Shape, written: Written, walk: Walk): Finding[] {
  if (!written.kinds.includes('array')) return []
  const findings = [...readItems(reader, written, walk), ...readUnusedItems(reader, written, walk)]
  if (reader.uniqueItems && !written.shapes.some(({ uniqueItems }) => uniqueItems)) {
    findings.push(stricter('UNIQUE_ITEMS_ADDED', reader, 'requires unique items', walk))
  }
  if (reader.contains !== undefined && !written.shapes.some((writer) => containsEnough(reader, writer, walk))) {
    findings.push(stricter('CONTAINS_NARROWED', reader, 'requires items that match its "contains" schema', walk))
  }
  return findings
}

function readItems(reader: Shape, { shapes }: Written, walk: Walk): Finding[] {
  // One index beyond the end of the longest tuple is also checked. It stands in for all later indexes.
  const last = withAlternatives([reader, ...shapes]).reduce(
    (longest, shape) => Math.max(longest, shape.prefixItems?.length ?? 0),
    0
  )
  const findings: Finding[] = []
  for (let index = 0; index <= last; index++) {
    const item = itemAt(reader, index)
    if (shapes.some(({ maxItems }) => maxItems !== undefined && maxItems.value <= index)) break
    if (item === undefined) continue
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

/** `unevaluatedItems` applies at an index if no subschema can evaluate the item at that index. */
function itemAt(shape: Shape, index: number): Shape | undefined {
  const declaredIn = ({ prefixItems, items }: Shape) => prefixItems?.[index] ?? items
  if (shape.unevaluatedItems === undefined) return declaredIn(shape)
  const mayEvaluate = (part: Shape) => declaredIn(part) ?? part.contains ?? (part !== shape && part.unevaluatedItems)
  return withAlternatives([shape]).some(mayEvaluate) ? declaredIn(shape) : shape.unevaluatedItems
}

/** Confluent's registry compares `additionalItems` even if the keyword has no effect. */
function readUnusedItems({ unusedItems }: Shape, { shapes }: Written, walk: Walk): readonly Finding[] {
  const given = shapes.flatMap((shape) => shape.unusedItems ?? [])
  return unusedItems === undefined || given.length === 0 ? [] : walk.read(unusedItems, given)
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
