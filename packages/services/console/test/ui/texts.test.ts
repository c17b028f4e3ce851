import { execFileSync } from 'node:child_process'
import { describe, expect, test } from '@jest/globals'
import { countText, durationText, plural } from '@gregor/base/format'
import { commandLine } from '../../src/ui/command-line.ts'
import { visible } from '../../src/ui/hidden-characters.ts'
import { sortRows } from '../../src/ui/sort-rows.ts'

describe('malicious names', () => {
  test('are displayed with symbols in place of their hidden characters', () => {
    expect(visible('a\u202Eb\0\u007F\u200B\n\uD800')).toBe('a⟨U+202E⟩b␀⟨U+007F⟩⟨U+200B⟩␊⟨U+D800⟩')
    expect(visible('a\n\tb\r', { keepLines: true })).toBe('a\n\tb␍')
    expect(visible('Grüße 👩‍🔬')).toBe('Grüße 👩‍🔬')
  })

  test('are passed to a shell command unchanged', () => {
    const names = ['orders', '', 'a b', "it's", '$(echo x)', '`echo x`', '*', '~', "a\n'\\b", '\u001B[0m', 'ä\u202Ef']
    const line = commandLine('printf', '%s|', false, ...names, undefined)
    expect(visible(line)).toBe(line)
    expect(execFileSync('bash', ['--norc', '-c', line], { encoding: 'utf8' })).toBe(`${names.join('|')}|`)
  })
})

describe('numbers', () => {
  test('lose no digits above 2^53', () => {
    expect(countText('9007199254740993')).toBe('9,007,199,254,740,993')
    expect([plural('1', 'record'), plural(1204, 'record')]).toEqual(['1 record', '1,204 records'])
  })

  test('are sorted by value, and unknown values come last', () => {
    const offsets = ['9007199254740993', null, '10', '9007199254740992', '9']
    const ascending = ['9', '10', '9007199254740992', '9007199254740993']
    expect(sortRows(offsets, (offset) => offset, false)).toEqual([...ascending, null])
    expect(sortRows(offsets, (offset) => offset, true)).toEqual([...ascending.toReversed(), null])
  })

  test.each([
    [0.42, '0.4 ms'],
    [999.7, '1 s'],
    [3_599_000, '1 h'],
    [25_920_000, '7 h 12 min'],
    [172_700_000, '2 d']
  ])('%d ms is shown as %s', (ms, text) => expect(durationText(ms)).toBe(text))
})
