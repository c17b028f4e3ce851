import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { repository, sourceFiles, testFiles } from '../support/sources.ts'

const page = readFileSync(join(repository, 'docs/reference/codes.md'), 'utf8')
const defined = new Set([...page.matchAll(/^\| ([A-Z]\d+) \|/gm)].map(([, code]) => code!))
// "S3" is excluded because it refers to the object store, and so is the hour of an ISO 8601 time.
const named = [...sourceFiles(), ...testFiles()].flatMap(({ path, text }) =>
  [...text.matchAll(/\b(?!S3\b)[BCEKLOPQRST]\d{1,2}\b(?!:\d)/g)].map(([code]) => ({ path, code }))
)

test('docs/reference/codes.md defines every invariant code, such as P14, that appears in a comment, test or planted bug', () => {
  expect(defined.size).toBeGreaterThan(50)
  expect(named.filter(({ code }) => !defined.has(code))).toEqual([])
})

test('every code in docs/reference/codes.md is used in a comment, test or planted bug', () => {
  const codes = new Set(named.map(({ code }) => code))
  expect([...defined].filter((code) => !codes.has(code))).toEqual([])
})
