import type { Finding } from '../language.ts'
import type { Shape } from './model.ts'
import { flatten, stricter, type Walk, type Written, writtenBy } from './written.ts'

export function readNot(reader: Shape, written: Written, walk: Walk): Finding[] {
  const { not } = reader
  if (not === undefined || excludes(written, not)) return []
  if (written.shapes.some((writer) => writer.not !== undefined && covers(writer.not, not, walk))) return []
  return [stricter('NOT_TYPE_EXTENDED', reader, 'rejects the values that match its "not"', walk)]
}

/** If the writer has the same `if` condition, takes the writer's `then` and `else` branches into account. */
export function readCondition(reader: Shape, written: Written, walk: Walk): Finding[] {
  const condition = reader.if
  if (condition === undefined) return []
  const alike = written.shapes.filter(
    (writer) => writer.if !== undefined && covers(writer.if, condition, walk) && covers(condition, writer.if, walk)
  )
  const branch = (keyword: 'then' | 'else', known?: Shape) => {
    const shape = reader[keyword]
    return shape === undefined
      ? []
      : walk.read(shape, [...written.shapes, known, ...alike.map((writer) => writer[keyword])])
  }
  return [...branch('then', condition), ...branch('else')]
}

export function readUnevaluatedItems(reader: Shape, { shapes, kinds }: Written, walk: Walk): readonly Finding[] {
  if (reader.unevaluatedItems === undefined || !kinds.includes('array')) return []
  if (flatten([reader]).some(({ items }) => items !== undefined)) return []
  return walk.read(
    reader.unevaluatedItems,
    shapes.map((shape) => shape.items ?? shape.unevaluatedItems)
  )
}

/** `oneOf` rejects a value that matches two branches, whereas `anyOf` allows it. */
export function readExclusiveness(reader: Shape, shapes: readonly Shape[], walk: Walk): Finding[] {
  const has = (keyword: string) =>
    shapes.some(({ choice }) => choice?.keyword === keyword && choice.branches.length > 1)
  if (reader.choice?.keyword !== 'oneOf' || !has('anyOf') || has('oneOf')) return []
  const { branches } = reader.choice
  walk.budget.spend(branches.length ** 2)
  const overlaps = branches.some((branch, index) =>
    branches.slice(0, index).some((other) => !excludes(writtenBy(flatten([branch])), other))
  )
  return overlaps ? [stricter('COMBINED_TYPE_CHANGED', reader, 'rejects values that match several branches', walk)] : []
}

const covers = (wide: Shape, narrow: Shape, walk: Walk): boolean => walk.read(wide, [narrow]).length === 0

const excludes = ({ shapes }: Written, shape: Shape): boolean =>
  writtenBy([...shapes, ...flatten([shape])]).kinds.length === 0
