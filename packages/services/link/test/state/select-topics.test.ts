import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { nameMatcher, selectTopics } from '../../src/state/select-topics.ts'
import { linkWith } from '../support/state.ts'

test('a pattern matches the same names as the equivalent regular expression', () => {
  const text = (...units: string[]) => fc.string({ unit: fc.constantFrom(...units), maxLength: 6 })
  const property = fc.property(text('a', 'b', '.', '*'), text('a', 'b', '.'), (pattern, name) => {
    const expression = new RegExp(`^${pattern.replaceAll('.', '\\.').replaceAll('*', '.*')}$`)
    return nameMatcher([pattern])(name) === expression.test(name)
  })
  expect(fc.check(property, { seed: 1, numRuns: 2000 }).counterexample).toBeNull()
})

test.each([
  [{}, ['orders', 'orders.eu', '__debezium-heartbeat.db', '_schemas']],
  [{ topics: ['orders*'], excludedTopics: ['*.eu'] }, ['orders', '_schemas']],
  [{ topics: ['orders.diverged'] }, ['orders.diverged', '_schemas']],
  [{ topics: ['__consumer_offsets', '_schemas'], schemas: 'none' as const }, []],
  [{ topics: ['_*'], schemas: { registryUrl: 'http://registry' } }, ['__debezium-heartbeat.db']]
])('a link with %j selects %j', (fields, expected) => {
  const names = [
    'orders',
    'orders.eu',
    'orders.diverged',
    '__debezium-heartbeat.db',
    '_schemas',
    '__consumer_offsets',
    '__remote_log_metadata'
  ]
  const topics = [...names.map((name) => ({ name, isInternal: false })), { name: 'marked', isInternal: true }]
  expect(selectTopics(linkWith(fields), topics).map(({ name }) => name)).toEqual(expected)
})
