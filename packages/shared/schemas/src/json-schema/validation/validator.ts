import { Ajv2020, type ErrorObject, type ValidateFunction } from 'ajv/dist/2020.js'
import { excerpt, isJsonArray, isJsonObject, type Json } from '@gregor/data'
import { invalid, payloadMismatch } from '../../refusal.ts'
import { countKeywords, kindOf, type Shape, typeNames } from '../model.ts'
import { matcherOf } from '../patterns/pattern.ts'
import { allowsNothing } from '../written.ts'
import {
  below,
  describeProblems,
  intendedProblems,
  mismatch,
  pointerStep,
  type Problem,
  problemOf,
  unknownProperty
} from './problems.ts'
import { StandIns } from './stand-ins.ts'
import { unevaluatedMembers } from './unevaluated.ts'
import { type Check, valueChecks } from './value-checks.ts'

/** The maximum number of problems kept per value. An error message lists only a few of them. */
const PROBLEMS_MAX = 200
/**
 * Only results that took at least this many steps are cached, because caching every result would use too much memory.
 */
const STORED_STEPS_MIN = 100
const inlinedKeywords = ['additionalProperties', 'propertyNames', 'items', 'not', 'if', 'then', 'else'] as const

const regExp = Object.assign(
  (pattern: string) => ({
    test:
      matcherOf(pattern) ??
      invalid(`The pattern ${excerpt(pattern)} is invalid, or uses syntax that Gregor does not support.`),
    // Ajv uses this string to tell patterns apart.
    toString: () => pattern
  }),
  { code: 'matcherOf' }
)

class PairMap<Value> {
  readonly #byShape = new Map<Shape, Map<Json, Value>>()

  get(shape: Shape, json: Json): Value | undefined {
    return this.#byShape.get(shape)?.get(json)
  }

  set(shape: Shape, json: Json, value: Value): void {
    this.#byShape.set(shape, (this.#byShape.get(shape) ?? new Map<Json, Value>()).set(json, value))
  }

  clear(): void {
    this.#byShape.clear()
  }
}

/**
 * Validates values with ajv. Each `$ref` target and each branch of a choice is compiled separately, on first use, and
 * costly results are reused. Otherwise a recursive `oneOf` would take exponential time, and the errors of different
 * branches could not be told apart.
 */
export class Validator {
  readonly #root: Shape
  readonly #compiled = new Map<Shape, ValidateFunction>()
  readonly #ajv = new Ajv2020({
    strict: false,
    // Without this option, the generated code is nested one level deeper for each property, so an object with many
    // properties overflows the stack.
    allErrors: true,
    // Adds the keyword's value and the data to each error.
    verbose: true,
    meta: false,
    validateSchema: false,
    logger: false,
    ownProperties: true,
    code: { regExp, optimize: false }
  }).addKeyword({
    keyword: 'checks',
    errors: false,
    validate: (checks: readonly Check[], data: unknown) => {
      const json = this.#standIns.originalOf(data)
      return checks.every((check) => check(json) === undefined)
    }
  })
  /** The remaining fields hold the state for the value that is being validated. */
  #standIns = new StandIns()
  readonly #results = new PairMap<boolean>()
  readonly #explanations = new PairMap<readonly Problem[]>()
  #steps = 0

  constructor(root: Shape) {
    this.#root = root
  }

  validate(json: Json): void {
    try {
      if (!this.#matches(this.#root, json)) payloadMismatch(describeProblems(this.#problems(this.#root, json)))
    } finally {
      this.#standIns = new StandIns()
      this.#results.clear()
      this.#explanations.clear()
    }
  }

  #matches(shape: Shape, json: Json): boolean {
    if (shape.kinds?.includes(kindOf(json)) === false) return false
    const start = this.#steps++
    const result = this.#results.get(shape, json) ?? this.#errorsOf(shape, json).length === 0
    if (this.#steps - start >= STORED_STEPS_MIN) this.#results.set(shape, json, result)
    return result
  }

  #errorsOf(shape: Shape, json: Json): readonly ErrorObject[] {
    if (!this.#compiled.has(shape)) this.#compiled.set(shape, this.#ajv.compile(this.#keywordsOf(shape)))
    const validate = this.#compiled.get(shape)!
    const errors = validate(this.#standIns.plainOf(json)) ? [] : validate.errors!
    // The errors refer to the data, which must not stay in memory.
    validate.errors = null
    return errors
  }

  #problems(shape: Shape, json: Json): readonly Problem[] {
    const known = this.#explanations.get(shape, json)
    if (known !== undefined) return known
    const problems: Problem[] = []
    for (const error of this.#errorsOf(shape, json)) {
      if (problems.length >= PROBLEMS_MAX) break
      const data = this.#standIns.originalOf(error.data)
      const found =
        error.keyword === 'checks'
          ? (error.schema as Check[]).flatMap((check) => check(data)?.() ?? [])
          : (problemOf(error) ?? [])
      for (const problem of [found].flat().slice(0, PROBLEMS_MAX)) {
        const name = error.propertyName
        const named =
          name === undefined ? problem : mismatch(`has the property name ${excerpt(name)}, which ${problem.text}`)
        problems.push(below(error.instancePath, named))
      }
    }
    this.#explanations.set(shape, json, problems)
    return problems
  }

  /** Converts a shape to draft 2020-12, so that ajv and the compatibility check interpret the schema alike. */
  #keywordsOf(shape: Shape): object | false {
    if (allowsNothing(shape)) return false
    const one = (child: Shape | undefined) => child && this.#keywordsOf(child)
    const named = (children: ReadonlyMap<string, Shape> | undefined) =>
      children && Object.fromEntries([...children].map(([name, child]) => [name, one(child)]))
    const { contains, properties, patternProperties } = shape
    // Ajv skips a property named `__proto__`.
    const proto = properties?.get('__proto__')
    const checks = [...valueChecks(shape), ...this.#subschemaChecks(shape)]
    const keywords = {
      ...Object.fromEntries(countKeywords.map((keyword) => [keyword, shape[keyword]?.value])),
      ...Object.fromEntries(inlinedKeywords.map((keyword) => [keyword, one(shape[keyword])])),
      type: shape.kinds && typeNames(shape.kinds),
      pattern: shape.pattern,
      prefixItems: shape.prefixItems?.map(one),
      // An item that does not match "contains" is not a problem in itself.
      contains: contains && { checks: [(json: Json) => (this.#matches(contains, json) ? undefined : () => [])] },
      properties: named(properties),
      patternProperties: named(
        proto ? new Map([...(patternProperties ?? []), ['^__proto__$', proto]]) : patternProperties
      ),
      dependentSchemas: named(shape.dependentSchemas),
      required: shape.required,
      allOf: shape.allOf?.map(one),
      checks: checks.length > 0 ? checks : undefined
    }
    return Object.fromEntries(Object.entries(keywords).filter(([, value]) => value !== undefined))
  }

  #subschemaChecks(shape: Shape): Check[] {
    const { ref, choice, unevaluatedProperties, unevaluatedItems } = shape
    const checks: (Check | undefined)[] = [
      ref && ((json) => (this.#matches(ref, json) ? undefined : () => this.#problems(ref, json))),
      choice && ((json) => this.#checkChoice(choice, json)),
      unevaluatedProperties &&
        ((json) => (isJsonObject(json) ? this.#checkRest(shape, unevaluatedProperties, json) : undefined)),
      unevaluatedItems && ((json) => (isJsonArray(json) ? this.#checkRest(shape, unevaluatedItems, json) : undefined))
    ]
    return checks.filter((check) => check !== undefined)
  }

  #checkChoice({ keyword, branches }: NonNullable<Shape['choice']>, json: Json): ReturnType<Check> {
    const matches = (branch: Shape) => this.#matches(branch, json)
    const first = branches.findIndex(matches)
    if (first === -1)
      return () =>
        intendedProblems(
          branches.map((branch) => ({ branch, problems: this.#problems(branch, json) })),
          json
        )
    const last = keyword === 'oneOf' ? branches.findLastIndex(matches) : first
    if (last === first) return undefined
    const both = `${branches[first]!.path} and ${branches[last]!.path}`
    return () => [mismatch(`must match exactly one branch of "oneOf", but matches both ${both}`)]
  }

  #checkRest(shape: Shape, rest: Shape, json: Json): ReturnType<Check> {
    const members = unevaluatedMembers(shape, json, (part, value) => this.#matches(part, value))
    const wrong = members.find(([, member]) => !this.#matches(rest, member))
    if (wrong === undefined) return undefined
    const [key, member] = wrong
    if (typeof key === 'string' && allowsNothing(rest)) return () => [unknownProperty(key)]
    return () => this.#problems(rest, member).map((problem) => below(pointerStep(key), problem))
  }
}
