import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from '@jest/globals'
import { packageDirectories, repository } from '../support/sources.ts'

const below = (folder: string) =>
  (readdirSync(join(repository, folder), { recursive: true }) as string[]).map((path) => join(folder, path))
const readmes = packageDirectories.map((directory) => join(directory, 'README.md'))
const pages = [
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'SECURITY.md',
  ...below('docs'),
  ...below('examples'),
  ...readmes
].filter((path) => path.endsWith('.md') && !path.includes('node_modules') && existsSync(join(repository, path)))

const textOf = (page: string) => readFileSync(join(repository, page), 'utf8').replaceAll(/```[^]*?```/g, '')

/** Returns a page's anchors. They are derived from the headings in the same way as on GitHub. */
function anchorsOf(page: string): string[] {
  return [...textOf(page).matchAll(/^#+ (.*)$/gm)].map((match) =>
    match[1]!
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-')
  )
}

/** Describes the problem with a link. Returns undefined if the link is valid or external. */
function problem(page: string, link: string): string | undefined {
  if (/^[a-z]+:/.test(link)) return undefined
  const [path = '', anchor] = link.split('#')
  const target = path === '' ? page : join(dirname(page), path)
  if (!existsSync(join(repository, target))) return `${page}: ${link} leads nowhere`
  if (anchor === undefined || anchorsOf(target).includes(anchor)) return undefined
  return `${page}: ${target} has no heading ${anchor}`
}

test('every link in the docs points to an existing file and heading', () => {
  expect(pages).toContain('docs/README.md')
  const problems = pages.flatMap((page) =>
    [...textOf(page).matchAll(/\]\(([^)\s]+)\)/g)].flatMap((match) => problem(page, match[1]!) ?? [])
  )
  expect(problems).toEqual([])
})

test('the docs index lists every page, either directly or through its directory', () => {
  const index = textOf('docs/README.md')
  const directories = ['docs/reference/', 'docs/internals/adr/', 'docs/runbooks/', 'docs/connectors/']
  const missing = pages.filter(
    (page) =>
      page.startsWith('docs/') &&
      page !== 'docs/README.md' &&
      !directories.some((folder) => page.startsWith(folder)) &&
      !index.includes(`(${page.slice('docs/'.length)})`)
  )
  expect(missing).toEqual([])
})
