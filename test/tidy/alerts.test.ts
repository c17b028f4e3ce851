import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { alertOf, type ConditionId, conditions, runbookOf } from '@gregor/admin/health'
import { repository } from '../support/sources.ts'

const ids = Object.keys(conditions) as ConditionId[]

/** Most rules end with their threshold. For the other rules, these patterns extract the threshold. */
const thresholdPatterns: Readonly<Record<string, RegExp>> = {
  GregorDiskFills: /, (\d+) \* 3600\).* < 0$/m,
  GregorTransactionHangs: /for: (\d+)m$/m
}

/** This alert is about Prometheus's own targets, so it has no health condition. */
const targetsMissing = { name: 'GregorTargetsMissing', threshold: 0, severity: 'critical', runbook: 'targets-missing' }

const rules = readFileSync(join(repository, 'deploy/prometheus/alerts.yml'), 'utf8')
  .split(/^ +- alert: /m)
  .slice(1)
  .map((withNextRules) => {
    const text = withNextRules.split(/^ +- record: /m)[0]!
    const name = /^\w+/.exec(text)![0]
    return {
      name,
      threshold: Number((thresholdPatterns[name] ?? / (?:[<>]|==) ([\d.]+)\n +(?:for|labels):/).exec(text)?.[1]),
      severity: /severity: (\w+)/.exec(text)?.[1],
      runbook: /runbook_url: docs\/runbooks\/([\w-]+)\.md$/m.exec(text)?.[1]
    }
  })

test('the alert rules and the health conditions have the same names, thresholds, severities and runbooks', () => {
  const expected = ids.flatMap((id) => {
    const name = alertOf(id)
    const { threshold, severity } = conditions[id]
    return name === null ? [] : { name, threshold, severity, runbook: runbookOf(id) }
  })
  const byName = (a: { name: string }, b: { name: string }): number => a.name.localeCompare(b.name)
  expect(rules.toSorted(byName)).toEqual([...expected, targetsMissing].toSorted(byName))
})

test('every runbook that a condition refers to exists', () => {
  const runbooks = ids.flatMap((id) => runbookOf(id) ?? [])
  expect(runbooks.filter((name) => !existsSync(join(repository, 'docs/runbooks', `${name}.md`)))).toEqual([])
})

test("a condition's description includes the condition's threshold", () => {
  expect(ids.filter((id) => conditions[id].when.includes('{}') !== conditions[id].threshold > 0)).toEqual([])
})

// The recorder does not import the table of conditions, because every broker loads the recorder at startup.
test.each([
  ['slowFlushes', 'flush-slow'],
  ['lateTurns', 'event-loop-delayed']
] as const)('the %s counter uses the same threshold as the condition %s', (series, id) => {
  const source = readFileSync(join(repository, 'packages/apps/server/src/io/monitoring/recorder.ts'), 'utf8')
  expect(Number(new RegExp(`${series}: .*countAbove\\(([\\d.]+)\\)`).exec(source)?.[1])).toBe(conditions[id].threshold)
})
