// Every procedure in docs/operate and every runbook must have a test in test/procedures, unless this file exempts it.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { repository } from '../support/sources.ts'

const read = (...path: readonly string[]): string => readFileSync(join(repository, ...path), 'utf8')

const elsewhere: Readonly<Record<string, string>> = {
  platforms: 'It has no steps.',
  'plan-a-cluster': 'It has no steps.',
  'install-with-systemd': 'test/deploy/systemd.test.ts installs the unit, and kills its broker.',
  'run-in-containers': 'test/compose starts the containers, and kills them.',
  'install-in-kubernetes': 'test/kubernetes installs the manifests in a real cluster, and kills brokers.',
  'link-fails.md': 'It needs a second cluster. test/links/runbooks.test.ts follows it.',
  'link-behind.md': 'It needs a second cluster. test/links/runbooks.test.ts follows it.',
  'link-lost-records.md': 'It needs a second cluster. test/links/runbooks.test.ts follows it.',
  'link-source-written.md': 'It needs a second cluster. test/links/runbooks.test.ts follows it.',
  'job-fails.md': 'It needs a job and users. test/sql/jobs.test.ts follows it.',
  'slot-grows.md': 'It needs Postgres. test/connect/slot-runbook.test.ts follows it.',
  'targets-missing.md': 'It changes no broker. test/observability removes the targets of a cluster and adds them again.'
}

const headings = (page: string, heading: RegExp): string[] =>
  [...read('docs', 'operate', page).matchAll(heading)].map(([, title]) => title!.toLowerCase().replaceAll(' ', '-'))

const sections = [
  // These pages have one procedure per section.
  ...['install.md', 'configure.md', 'scale.md', 'disks.md'].flatMap((page) => headings(page, /^## (.*)$/gm)),
  // Each of these pages is a single procedure, named by its title.
  ...['upgrade.md', 'recover.md', 'backup.md'].flatMap((page) => headings(page, /^# (.*)$/gm))
]
const pages = [...sections, ...readdirSync(join(repository, 'docs', 'runbooks'))]

/** The first argument of every call to `procedure`. */
const followed = readdirSync(join(repository, 'test', 'procedures'))
  .filter((name) => name.endsWith('.test.ts'))
  .flatMap((name) => [...read('test', 'procedures', name).matchAll(/\bprocedure\(\s*\[([^\]]*)\]/g)])
  .flatMap(([, list]) => [...list!.matchAll(/'([^']+)'/g)].map(([, page]) => page!))

test('every procedure in docs/operate and every runbook has a test', () => {
  expect(pages.length).toBeGreaterThan(40)
  expect(pages.filter((page) => !followed.includes(page) && !Object.hasOwn(elsewhere, page))).toEqual([])
})

test('the tests refer only to sections and runbooks that exist', () => {
  expect([...followed, ...Object.keys(elsewhere)].filter((page) => !pages.includes(page))).toEqual([])
})
