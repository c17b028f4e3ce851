import type { Comparison, Finding } from '../language.ts'
import { ComparisonCache } from '../comparison-cache.ts'
import { readArray } from './array-rules.ts'
import { readCondition, readExclusiveness, readNot, readUnevaluatedItems } from './logic-rules.ts'
import { type JsonSchema, kinds, type Shape } from './model.ts'
import { readObject, readUnevaluated } from './object-rules.ts'
import { describeKinds, readBounds, readKinds, readMultiple, readPattern, readValues } from './scalar-rules.ts'
import { flatten, stricter, type Walk, type Written, writtenBy } from './written.ts'

const rules = [
  readValues,
  readBounds,
  readMultiple,
  readPattern,
  readArray,
  readObject,
  readUnevaluated,
  readUnevaluatedItems,
  readNot,
  readCondition
]
const shapesOfKinds = new Map(kinds.map((kind) => [kind, { path: '', kinds: [kind] }]))

/**
 * Tries to prove that the reader accepts every value that the writer allows, and reports where the proof fails. As in
 * other registries, overlapping branches may be added to a `oneOf`, and `format` is treated as an annotation.
 */
export function canReadJson(reader: JsonSchema, writer: JsonSchema, comparison: Comparison): readonly Finding[] {
  return new Inclusion(comparison).walk.read(reader.root, [writer.root])
}

class Inclusion {
  readonly walk: Walk
  readonly #pairs = new ComparisonCache()

  constructor(comparison: Comparison) {
    this.walk = { ...comparison, read: (reader, writers) => this.#read(reader, flatten(writers)) }
  }

  #read(reader: Shape, writers: readonly Shape[]): readonly Finding[] {
    return flatten([reader]).flatMap((part) => this.#readPart(part, writers))
  }

  /** Checks only the reader's own keywords, not the shapes that it includes. */
  #readPart(reader: Shape, writers: readonly Shape[]): readonly Finding[] {
    this.walk.budget.spend(1 + writers.length)
    return this.#pairs.compare([reader, ...writers], () => {
      const written = writtenBy(writers)
      if (written.kinds.length === 0) return []
      if (reader.choice !== undefined) return this.#readChoice(reader, reader.choice.branches, written)
      const wrongKinds = readKinds(reader, written, this.walk)
      const findings = wrongKinds.length > 0 ? wrongKinds : rules.flatMap((rule) => rule(reader, written, this.walk))
      if (findings.length === 0) return []
      return this.#readEach(reader, casesByChoice(writers)) ?? findings
    })
  }

  #readChoice(reader: Shape, branches: readonly Shape[], written: Written): readonly Finding[] {
    const overlap = readExclusiveness(reader, written.shapes, this.walk)
    if (overlap.length > 0) return overlap
    if (written.shapes.some((writer) => this.#matchesInOrder(branches, writer))) return []
    const byChoice = this.#readEach(reader, casesByChoice(written.shapes))
    if (byChoice !== undefined) return byChoice

    let closest: readonly Finding[] | undefined
    for (const branch of branches) {
      this.walk.budget.spend()
      if (!writtenBy(flatten([branch])).kinds.some((kind) => written.kinds.includes(kind))) continue
      const findings = this.#read(branch, written.shapes)
      if (findings.length === 0) return []
      if (findings.length < (closest?.length ?? Infinity)) closest = findings
    }
    const demand = `rejects ${closest === undefined ? 'the' : 'some values of the'} type ${describeKinds(written.kinds)} in all branches`
    return (
      this.#readEach(reader, casesByValue(written)) ?? [
        stricter('SUM_TYPE_NARROWED', reader, demand, this.walk),
        ...(closest ?? [])
      ]
    )
  }

  /** Branches usually keep their order between schema versions. If they do, there is no need to compare every pair. */
  #matchesInOrder(branches: readonly Shape[], { choice }: Shape): boolean {
    if (choice === undefined || choice.branches.length > branches.length) return false
    return choice.branches.every((branch, index) => this.walk.read(branches[index]!, [branch]).length === 0)
  }

  /** Returns the findings of the first failing case, or undefined if the writer could not be split into cases. */
  #readEach(reader: Shape, cases: readonly Shape[][] | undefined): readonly Finding[] | undefined {
    if (cases === undefined) return undefined
    for (const writers of cases) {
      const findings = this.#readPart(reader, writers)
      if (findings.length > 0) return findings
    }
    return []
  }
}

/** Splits the writer schema into one case per branch of its first `anyOf` or `oneOf`. */
function casesByChoice(writers: readonly Shape[]): Shape[][] | undefined {
  const first = writers.find(({ choice }) => choice !== undefined)
  return first?.choice!.branches.map((branch) =>
    [...new Set([...writers, ...flatten([branch])])].filter((writer) => writer !== first)
  )
}

/** Splits the writer schema into one case per allowed kind or, if that is not possible, one per allowed value. */
function casesByValue({ shapes, kinds, values }: Written): Shape[][] | undefined {
  if (kinds.length > 1) return kinds.map((kind) => [...shapes, shapesOfKinds.get(kind)!])
  if (values === undefined || values.size === 1) return undefined
  return [...values].map((entry) => [...shapes, { path: '', values: new Map([entry]) }])
}
