import { expect, test } from '@jest/globals'
import { type ConfigKey, allBrokerKeys, allClientMetricsKeys, allGroupKeys, allTopicKeys } from '@gregor/config'
import { testFiles } from '../support/sources.ts'

/**
 * Every config key must either have a test that checks its effect or be marked as having no effect. The title of such a
 * test starts with the key and a colon: `test('retention.ms: deletes old segments', …)`. Multiple keys are separated by
 * commas.
 */
const keys: readonly ConfigKey[] = [allBrokerKeys, allTopicKeys, allGroupKeys, allClientMetricsKeys].flatMap(
  (table) => [...table.values()]
)
const doesNothing = ({ ignored, unsupported }: ConfigKey): boolean => ignored === true || unsupported !== undefined
const known = new Set(keys.map(({ name }) => name))
const effective = new Set(keys.filter((key) => !doesNothing(key)).map(({ name }) => name))

/** Maps each config key to the file that contains its test. The title of that test starts with the key. */
const shown = new Map<string, string>()
for (const { path, text } of testFiles()) {
  for (const [, , title = ''] of text.matchAll(/(?:\btest\(|\)\()\s*(['"`])(.*?)\1,/g)) {
    const names = /^([a-z][\w.]*(?:, [a-z][\w.]*)*): /.exec(title)?.[1]?.split(', ') ?? []
    if (names.some((name) => name.includes('.') || known.has(name))) for (const name of names) shown.set(name, path)
  }
}

test('every config key that has an effect has a test for that effect', () => {
  expect([...effective].filter((name) => !shown.has(name))).toEqual([])
})

test('no test title starts with an unknown config key or with a config key that has no effect', () => {
  expect([...shown].filter(([name]) => !effective.has(name))).toEqual([])
})
