import type { Json } from '@gregor/data'
import type { Comparison, Finding } from '../language.ts'
import { type Kind, kindOf, kinds, type Shape } from './model.ts'

/** Describes the values that the writer can produce. Every such value matches all the shapes. */
export interface Written {
  readonly shapes: readonly Shape[]
  /** Empty if no value is valid under the writer's schema. */
  readonly kinds: readonly Kind[]
  /** All possible values, if an `enum` lists them. */
  readonly values: ReadonlyMap<string, Json> | undefined
}

export interface Walk extends Comparison {
  read(reader: Shape, writers: readonly (Shape | undefined)[]): readonly Finding[]
}

/** Returns the given shapes and all shapes that they include through `$ref` and `allOf`. */
export function flatten(shapes: readonly (Shape | undefined)[]): Shape[] {
  const all = new Set(shapes.filter((shape) => shape !== undefined))
  for (const { ref, allOf = [] } of all) {
    if (ref !== undefined) all.add(ref)
    for (const part of allOf) all.add(part)
  }
  return [...all]
}

/** Returns all shapes that may apply to the same value as the given shapes. */
export function withAlternatives(shapes: readonly Shape[]): Shape[] {
  const all = new Set(shapes)
  for (const shape of all) {
    const { ref, allOf = [], choice, dependentSchemas } = shape
    for (const part of [
      ref,
      shape.if,
      shape.then,
      shape.else,
      ...allOf,
      ...(choice?.branches ?? []),
      ...(dependentSchemas?.values() ?? [])
    ]) {
      if (part !== undefined) all.add(part)
    }
  }
  return [...all]
}

/** `shapes` must already be flattened. */
export function writtenBy(shapes: readonly Shape[]): Written {
  const allowed = kinds.filter((kind) => shapes.every((shape) => shape.kinds?.includes(kind) ?? true))
  const enumerated = shapes.findLast(({ values }) => values !== undefined)?.values
  if (enumerated === undefined) return { shapes, kinds: allowed, values: undefined }
  const values = [...enumerated].filter(
    ([key, value]) => allowed.includes(kindOf(value)) && shapes.every((shape) => shape.values?.has(key) ?? true)
  )
  return {
    shapes,
    kinds: allowed.filter((kind) => values.some(([, value]) => kindOf(value) === kind)),
    values: new Map(values)
  }
}

export const allowsNothing = (shape: Shape): boolean => shape.kinds?.length === 0

export function stricter(
  code: string,
  { path }: Shape,
  demand: string,
  { readerName, writerName, readerIsNew }: Comparison
): Finding {
  const advice = `At this compatibility level, a new version cannot be ${readerIsNew ? 'stricter' : 'looser'}.`
  return { code, text: `At ${path}, ${readerName} ${demand}, but ${writerName} does not. ${advice}` }
}
