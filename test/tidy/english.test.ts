import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { repository, sourceFiles, testFiles } from '../support/sources.ts'

/** Phrases that confuse readers, each with the usual term to use instead. */
const phrases: readonly (readonly [avoid: RegExp, use: string])[] = [
  [/\banew\b/i, 'again'],
  [/\b(?:goes|went) on\b(?! (?:the|a|to the)\b)/i, 'continues'],
  [/\bunder way\b/i, 'in progress'],
  [/\bmend(?:s|ed)?\b/i, 'fix'],
  [/\bcounts for\b/i, 'applies to'],
  [/\bfor ever\b/i, 'forever'],
  [/\bfor good\b/i, 'permanently'],
  [/\bin the clear\b/i, 'in plaintext'],
  [/\bin peace\b/i, 'cleanly'],
  [/\bwhoever\b/i, 'the caller, the client or the user'],
  [/\b(?:is|are|was|were) told\b/i, 'is notified, or is reported'],
  [/\b(?:the|an|its|no|each|every) answers?\b(?! is \$)/i, 'response'],
  // Two statuses in the released JSON output of `gregor why` contain the word "try".
  [/\b(?:a|each|another|next|first|last) try\b(?<!status: '.*)/i, 'attempt'],
  [/\b(?:the right to|lacks? the right|rights)\b/i, 'permission'],
  [/\b(?:no|enough|free|is|of) room\b/i, 'space'],
  [/\b(?:the|a|its|this|each) folders?\b/i, 'directory'],
  [/\bprocessor time\b/i, 'CPU time']
]

const names: readonly (readonly [avoid: string, use: string])[] = [
  ['Gate', 'Semaphore'],
  ['Recent', 'LruMap or CachedValue'],
  ['patienceMs', 'timeoutMs'],
  ['Scribe', 'ManifestWriter'],
  ['Emptier', 'ObjectDeleter'],
  ['Mailbox', 'DeadLetterReader'],
  ['Gait', 'ThrottlePolicy'],
  ['Seats', 'ScanSlots'],
  ['Wish', 'TakeRequest'],
  ['Place', 'a name that says what it locates']
]

const pages = execFileSync('git', ['ls-files', '*.md'], { cwd: repository, encoding: 'utf8' })
  .trim()
  .split('\n')
  .map((path) => ({ path, text: readFileSync(join(repository, path), 'utf8') }))
const code = [...sourceFiles(), ...testFiles()].filter(({ path }) => path !== 'test/tidy/english.test.ts')

const linesMatching = (files: typeof pages, pattern: RegExp): string[] =>
  files
    .filter(({ text }) => pattern.test(text))
    .flatMap(({ path, text }) =>
      text.split('\n').flatMap((line, index) => (pattern.test(line) ? `${path}:${index + 1}` : []))
    )

test.each(phrases)('code and docs avoid %s in favor of "%s"', (avoid) => {
  expect(linesMatching([...code, ...pages], avoid)).toEqual([])
})

test.each(names)('identifiers avoid the name %s in favor of %s', (avoid) => {
  expect(linesMatching(code, new RegExp(`\\b(?:class|interface|type|const|let|readonly) ${avoid}\\b`))).toEqual([])
})
