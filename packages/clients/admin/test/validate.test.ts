import { InvalidInputError } from '@gregor/client'
import { expect, test } from '@jest/globals'
import * as s from '../src/schema.ts'
import { validate } from '../src/validate.ts'

const schema = s.object({
  name: s.name(),
  count: s.optional(s.integer(undefined, { min: 1, max: 9 })),
  before: s.optional(s.union([s.integer(undefined, { min: 0 }), s.oneOf(['latest'])])),
  dryRun: s.optional(s.boolean()),
  config: s.optional(s.record(s.string())),
  targets: s.optional(
    s.array(
      s.union([s.object({ kind: s.oneOf(['end']) }), s.object({ kind: s.oneOf(['offset']), offset: s.id() })]),
      undefined,
      { min: 1 }
    )
  )
})

test('validation accepts a valid input and drops optional fields that are null', () => {
  const input = {
    name: 'a',
    before: 'latest',
    config: { k: '' },
    targets: [{ kind: 'end' }, { kind: 'offset', offset: 3 }]
  }
  expect(validate(schema, { ...input, count: null })).toStrictEqual(input)
})

test.each([
  [[], 'The input must be an object.'],
  [{}, '"name" is missing.'],
  [{ name: '' }, '"name" must be a non-empty string.'],
  [{ name: 'é'.repeat(20_000) }, '"name" must be at most 32767 bytes long.'],
  [{ name: 'a', count: 10 }, '"count" must be a whole number from 1 to 9.'],
  [{ name: 'a', count: 1.5 }, '"count" must be a whole number from 1 to 9.'],
  [{ name: 'a', count: '2' }, '"count" must be a whole number from 1 to 9.'],
  [{ name: 'a', before: 2 ** 53 }, '"before" must be a whole number of at least 0 or latest.'],
  [{ name: 'a', dryRun: 'yes' }, '"dryRun" must be true or false.'],
  [{ name: 'a', config: { k: null } }, '"config.k" must be a string.'],
  [{ name: 'a', targets: [] }, '"targets" must be a list of at least one item.'],
  [{ name: 'a', targets: [{ kind: 'offset' }] }, '"targets[0].offset" is missing.'],
  [{ name: 'a', targets: [{ kind: 'start' }] }, '"targets[0].kind" must be one of end, offset.'],
  [
    { name: 'a', constructor: 1 },
    '"constructor" is not a known field. Known fields: name, count, before, dryRun, config, targets.'
  ]
])('rejects invalid input with a message that names the field (%#)', (input, message) => {
  expect(() => validate(schema, input)).toThrow(new InvalidInputError(message))
})

test('accepts quoted numbers and unknown fields only if the options allow them', () => {
  const input = { name: '7', count: '2', before: '5', dryRun: false, other: 1 }
  expect(validate(schema, input, { allowsQuotedNumbers: true, ignoresUnknown: true })).toStrictEqual({
    name: '7',
    count: 2,
    before: 5,
    dryRun: false
  })
})
