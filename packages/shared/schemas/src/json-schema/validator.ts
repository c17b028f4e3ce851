import { Ajv2020, type ErrorObject } from 'ajv/dist/2020.js'
import { type Json, toPlain } from '../json/value.ts'
import { listed } from '../lists.ts'
import { invalid, payloadMismatch, refusing } from '../refusal.ts'
import { childKeywords, compileRegExp, countKeywords, numberKeywords, type Shape, typeNames } from './model.ts'
import { allowsNothing } from './written.ts'

const regExp = Object.assign(
  (pattern: string) =>
    compileRegExp(pattern) ?? invalid(`the pattern ${pattern} is not a valid JavaScript regular expression`),
  { code: 'new RegExp' }
)

export function compileValidator(root: Shape): (json: Json) => void {
  const ajv = new Ajv2020({
    strict: false,
    // Without this option, the generated code is nested one level deeper for each property, so an object with many
    // properties overflows the stack.
    allErrors: true,
    meta: false,
    validateSchema: false,
    logger: false,
    inlineRefs: false,
    ownProperties: true,
    multipleOfPrecision: 9,
    code: { regExp, optimize: false }
  })
  const validate = refusing('schema', 'The schema cannot be compiled', () => ajv.compile(toDraft2020(root)))
  return (json) => {
    if (!validate(toPlain(json))) payloadMismatch(explain(validate.errors!))
  }
}

/** Converts the schema to a single JSON Schema document, so that ajv and the compatibility check interpret it alike. */
function toDraft2020(root: Shape): object {
  const targets = new Map([[root, 0]])
  const refer = (target: Shape): string => {
    if (!targets.has(target)) targets.set(target, targets.size)
    return `#/$defs/${targets.get(target)}`
  }
  const $defs: Record<number, unknown> = {}
  for (const [shape, index] of targets) $defs[index] = keywordsOf(shape, refer)
  return { $defs, $ref: refer(root) }
}

function keywordsOf(shape: Shape, refer: (target: Shape) => string): unknown {
  if (allowsNothing(shape) || shape.values?.size === 0 || shape.choice?.branches.length === 0) return false
  const one = (child: Shape | undefined) => child && keywordsOf(child, refer)
  const named = (children: ReadonlyMap<string, Shape> | undefined) =>
    children && Object.fromEntries([...children].map(([name, child]) => [name, one(child)]))
  if (shape.choice !== undefined) return { [shape.choice.keyword]: shape.choice.branches.map(one) }
  const keywords = {
    ...Object.fromEntries([...countKeywords, ...numberKeywords].map((keyword) => [keyword, shape[keyword]?.value])),
    ...Object.fromEntries(childKeywords.map((keyword) => [keyword, one(shape[keyword])])),
    type: shape.kinds && typeNames(shape.kinds),
    enum: shape.values && toPlain([...shape.values.values()]),
    pattern: shape.pattern,
    prefixItems: shape.prefixItems?.map(one),
    items: one(shape.items),
    uniqueItems: shape.uniqueItems,
    properties: named(shape.properties),
    patternProperties: named(shape.patternProperties),
    dependentSchemas: named(shape.dependentSchemas),
    required: shape.required,
    allOf: shape.allOf?.map(one),
    $ref: shape.ref && refer(shape.ref)
  }
  return Object.fromEntries(Object.entries(keywords).filter(([, value]) => value !== undefined))
}

/** When several branches fail, the deepest error most likely comes from the intended branch. */
function explain(errors: readonly ErrorObject[]): string {
  const { instancePath, message, params } = errors.reduce((a, b) =>
    a.instancePath.length > b.instancePath.length ? a : b
  )
  const { additionalProperty, allowedValues } = params as { additionalProperty?: string; allowedValues?: unknown[] }
  const subject = instancePath === '' ? 'The value' : `The value at ${instancePath}`
  if (additionalProperty !== undefined) return `${subject} must not have the property "${additionalProperty}".`
  if (allowedValues !== undefined)
    return `${subject} must be one of ${listed(allowedValues.map((value) => JSON.stringify(value)))}.`
  return `${subject} ${message}.`
}
