import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { metricTables } from '../../packages/apps/server/src/metric-tables.ts'
import { hostMetrics } from '../../packages/apps/server/src/metrics/host-metrics.ts'
import { repository } from '../support/sources.ts'

const directory = join(repository, 'docs', 'runbooks')
const read = (...path: readonly string[]): string => readFileSync(join(repository, ...path), 'utf8')
const rules = read('deploy', 'prometheus', 'alerts.yml')
  .split(/^ +- alert: /m)
  .slice(1)
const alerts = rules.map((text) => ({
  name: /^\w+/.exec(text)![0],
  severity: /severity: (\w+)/.exec(text)?.[1],
  page: /runbook_url: docs\/runbooks\/([\w-]+\.md)$/m.exec(text)?.[1]
}))
const pages = readdirSync(directory)
const metrics = new Set(
  [...metricTables, hostMetrics].flatMap((table) => Object.values(table)).map(({ name }) => name as string)
)
const commands = new Set(
  [...read('docs', 'reference', 'cli.md').matchAll(/^## gregor (.*)$/gm)].map(([, command]) => command!)
)

/** Returns the metric names in a text, without the suffixes that Prometheus adds for histograms and summaries. */
const metricsIn = (text: string): string[] =>
  [...text.matchAll(/\b(?:kafka|gregor)_[a-z0-9_]+\b/g)].map(([name]) => name.replace(/_(?:bucket|sum)$/, ''))

describe('runbooks', () => {
  test('there is a page for every alert, and an alert for every page', () => {
    expect(alerts.length).toBeGreaterThan(20)
    expect(alerts.filter(({ page }) => page === undefined || !pages.includes(page))).toEqual([])
    const named = new Set(alerts.map(({ page }) => page))
    expect(pages.filter((page) => !named.has(page))).toEqual([])
  })

  test.each(alerts)('$page explains what $name means, what to check and what to do', ({ name, severity, page }) => {
    const text = readFileSync(join(directory, page!), 'utf8')
    expect(text.startsWith(`# ${name}\n\nSeverity: ${severity}.\n`)).toBe(true)
    expect([...text.matchAll(/^## (.*)$/gm)].map(([, title]) => title)).toEqual([
      'What it means',
      'What to look at',
      'What to do'
    ])
    expect(text).toMatch(/`(?:gregor|kafka-[a-z-]+\.sh|curl|docker-compose|iostat|top|dmesg) /)
  })

  test.each(pages)('%s refers only to commands, metrics and pages that exist', (page) => {
    const text = readFileSync(join(directory, page), 'utf8')
    const used = [...text.matchAll(/`gregor ([a-z-]+(?: [a-z-]+)?)/g)].map(([, words]) => words!)
    const unknown = used.filter((words) => !commands.has(words) && !commands.has(words.split(' ')[0]!))
    expect(unknown).toEqual([])
    const prefixes = metricsIn(text).filter((name) => ![...metrics].some((metric) => metric.startsWith(name)))
    expect(prefixes).toEqual([])
    const links = [...text.matchAll(/\]\(([\w-]+\.md)\)/g)].map(([, link]) => link!)
    expect(links.filter((link) => !pages.includes(link))).toEqual([])
  })

  test('alerts use only metrics that exist', () => {
    const used = metricsIn(read('deploy', 'prometheus', 'alerts.yml'))
    expect(used.length).toBeGreaterThan(20)
    expect(used.filter((name) => !metrics.has(name))).toEqual([])
  })
})
