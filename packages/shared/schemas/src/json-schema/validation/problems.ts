import { listText } from '@gregor/base/format'
import type { ErrorObject } from 'ajv'
import { excerpt, isJsonObject, type Json } from '@gregor/data'
import { type Kind, kinds, type Shape, typeNames } from '../model.ts'
import { flatten } from '../written.ts'

/** One reason why a value does not match a schema. */
export interface Problem {
  /** A JSON pointer, relative to the value that was checked. */
  readonly path: string
  /** The predicate of a sentence about the value at `path`, such as "must be string". */
  readonly text: string
  /** The allowed types, if the value has a different type. */
  readonly kinds?: readonly Kind[]
  /** The allowed values, if the value is not among them. */
  readonly values?: readonly Json[]
  /** If several branches are equally plausible, the first problem of each branch. */
  readonly alternatives?: readonly Problem[]
}

const PROBLEMS_SHOWN = 3

export const mismatch = (text: string): Problem => ({ path: '', text })

const wrongType = (allowed: readonly Kind[]): Problem => ({
  ...mismatch(allowed.length === 0 ? 'is not allowed' : `must be ${typeNames(allowed).join(' or ')}`),
  kinds: allowed
})

export function wrongValue(values: readonly Json[]): Problem {
  const texts = [...new Set(values.map(excerpt))]
  if (texts.length === 0) return wrongType([])
  return { ...mismatch(`must be ${texts.length > 1 ? 'one of ' : ''}${listText(texts)}`), values }
}

export const below = (path: string, problem: Problem): Problem => ({ ...problem, path: path + problem.path })

export const pointerStep = (key: string | number): string =>
  `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`

export const unknownProperty = (name: string): Problem => mismatch(`must not have the property ${excerpt(name)}`)

/** Returns undefined for an error that only summarizes other errors. */
export function problemOf({ keyword, params, message }: ErrorObject): Problem | undefined {
  if (keyword === 'if' || keyword === 'propertyNames') return undefined
  if (keyword === 'false schema') return wrongType([])
  if (keyword === 'not') return mismatch('must not match the schema in "not"')
  if (keyword === 'additionalProperties') return unknownProperty(params['additionalProperty'] as string)
  if (keyword === 'contains')
    return mismatch(message!.replace('valid item(s)', 'of the items that "contains" describes'))
  if (keyword !== 'type') return mismatch(message!.replace('NOT', 'not'))
  return wrongType([params['type'] as Kind | Kind[]].flat())
}

interface Failure {
  readonly branch: Shape
  readonly problems: readonly Problem[]
}

/**
 * Explains why no branch of a `oneOf` or `anyOf` matches. The problems come from the branch that the sender most likely
 * intended, which is chosen by the value's type, then by a tag such as `"kind": "card"`, and then by property names.
 */
export function intendedProblems(failures: readonly Failure[], json: Json): readonly Problem[] {
  const wrongTypes = failures.map(({ problems }) => problems.find(({ path, kinds }) => path === '' && kinds))
  const ofType = failures.filter((_, index) => wrongTypes[index] === undefined)
  if (ofType.length === 0)
    return [wrongType(kinds.filter((kind) => wrongTypes.some((one) => one!.kinds!.includes(kind))))]

  let candidates = ofType
  for (const tag of ['', ...tagsOf(ofType)]) {
    if (candidates.length === 1) break
    const wrongTags = candidates.map(({ problems }) => problems.find(({ path, values }) => path === tag && values))
    if (!wrongTags.includes(undefined)) return [below(tag, wrongValue(wrongTags.flatMap((one) => one!.values!)))]
    candidates = candidates.filter((_, index) => wrongTags[index] === undefined)
  }

  candidates = withHighest(candidates, ({ branch }) => knownProperties(branch, json))
  // A branch that accepts the outer levels of the value is a closer match than a branch that fails at the top level.
  candidates = withHighest(candidates, ({ problems }) =>
    Math.min(...problems.map(({ path }) => path.split('/').length))
  )
  const alternatives = distinct(candidates.map(({ problems }) => problems[0]!))
  return alternatives.length === 1
    ? candidates[0]!.problems
    : [{ ...mismatch('matches none of the allowed alternatives'), alternatives }]
}

/** Returns the paths of the properties that have an `enum` or `const` in more than one branch. */
function tagsOf(failures: readonly Failure[]): string[] {
  const counts = new Map<string, number>()
  for (const { branch } of failures) {
    const properties = flatten([branch]).flatMap((shape) => [...(shape.properties ?? [])])
    const tags = properties.filter(([, shape]) => flatten([shape]).some(({ values }) => values !== undefined))
    for (const name of new Map(tags).keys()) counts.set(name, (counts.get(name) ?? 0) + 1)
  }
  return [...counts].filter(([, count]) => count > 1).map(([name]) => pointerStep(name))
}

function knownProperties(branch: Shape, json: Json): number {
  if (!isJsonObject(json)) return 0
  const names = flatten([branch]).flatMap(({ properties, required = [] }) => [
    ...(properties?.keys() ?? []),
    ...required
  ])
  return [...new Set(names)].filter((name) => json.has(name)).length
}

function withHighest(failures: readonly Failure[], scoreOf: (failure: Failure) => number): Failure[] {
  const scores = failures.map(scoreOf)
  const highest = scores.reduce((a, b) => Math.max(a, b))
  return failures.filter((_, index) => scores[index] === highest)
}

const distinct = (problems: readonly Problem[]): Problem[] => [
  ...new Map(problems.map((problem) => [`${problem.path} ${problem.text}`, problem])).values()
]

export function describeProblems(problems: readonly Problem[]): string {
  // If a value has the wrong type, omit its other problems, because they result from the wrong type.
  const mistyped = new Set(problems.filter(({ kinds }) => kinds).map(({ path }) => path))
  return distinct(problems.filter(({ path, kinds }) => kinds || !mistyped.has(path)))
    .slice(0, PROBLEMS_SHOWN)
    .map((problem) => `The ${clause(problem)}.`)
    .join(' ')
}

function clause({ path, text, alternatives }: Problem): string {
  const subject = `value ${path === '' ? '' : `at ${path} `}${text}`
  if (alternatives === undefined) return subject
  const clauses = alternatives
    .slice(0, PROBLEMS_SHOWN)
    .map(
      (one) =>
        `the ${clause(below(path, one.alternatives === undefined ? one : below(one.path, one.alternatives[0]!)))}`
    )
  return `${subject}: ${clauses.join(', or ')}`
}
