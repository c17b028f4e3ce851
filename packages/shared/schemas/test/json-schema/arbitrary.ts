import fc from 'fast-check'

const scalars = [null, true, false, -1, 0, 1, 1.5, 2, 4, '', 'a', 'b', 'ab', 'bab']
const few = [null, 1, 1.5, 'a', 'bab', [], {}]

/** There are enough values here to distinguish most of the random schemas. */
export const values: unknown[] = [
  ...scalars,
  [],
  {},
  ...scalars.flatMap((one) => [[one], { a: one }, { b: one }, { c: one }]),
  ...few.flatMap((a) => few.flatMap((b) => [[a, b], [a, b, b], { a, b }, { a, c: b }]))
]

const types = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object']
const limits = [
  'minimum',
  'maximum',
  'exclusiveMinimum',
  'exclusiveMaximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'minProperties',
  'maxProperties'
]
const some = (keywords: Record<string, fc.Arbitrary<unknown>>) => fc.record(keywords, { requiredKeys: [] })

/**
 * Generates draft 7 schemas. They never use `oneOf` or `default`, because the check is deliberately lenient about those
 * keywords.
 */
export function schemas(depth = 2): fc.Arbitrary<unknown> {
  const simple = fc.oneof(
    fc.record({ type: fc.subarray(types, { minLength: 1, maxLength: 3 }) }),
    fc.record({ enum: fc.subarray(scalars, { minLength: 1, maxLength: 4 }) }),
    fc.dictionary(fc.constantFrom(...limits), fc.nat(2), { maxKeys: 2 }),
    fc.constantFrom<object>(
      { multipleOf: 2 },
      { multipleOf: 0.5 },
      { pattern: '^a' },
      { uniqueItems: true },
      { required: ['a'] }
    )
  )
  if (depth === 0) return simple
  const inner = schemas(depth - 1)
  const child = fc.oneof(inner, inner, fc.constantFrom<unknown>(false, { $ref: '#' }))
  const several = fc.array(inner, { minLength: 1, maxLength: 3 })
  const keywords = fc.oneof(
    simple,
    simple,
    some({
      properties: some({ a: child, b: child }),
      additionalProperties: child,
      patternProperties: some({ '^[ac]': child })
    }),
    some({ items: fc.oneof(child, several), additionalItems: child }),
    fc.dictionary(fc.constantFrom('anyOf', 'allOf'), several, { minKeys: 1, maxKeys: 1 }),
    fc.dictionary(fc.constantFrom('not', 'propertyNames', 'if', 'then', 'else'), inner, { maxKeys: 3 }),
    fc.record({ dependencies: some({ a: fc.oneof(inner, fc.constant(['b'])) }) })
  )
  return fc.tuple(keywords, keywords).map(([a, b]) => ({ ...a, ...b }))
}
