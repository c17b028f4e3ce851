import { expect, test } from '@jest/globals'
import { isComplete, onOneLine, positionOf, splitStatements } from '../../src/client/script.ts'

test.each([
  "SELECT 'a;b', 'it''s;'",
  'SELECT "a;b", "say ""x"";"',
  String.raw`SELECT e'a\';b', 'c:\'`,
  String.raw`SELECT date'a\', 1`,
  "SELECT $$a;'b$$, $x$ $$; $x$",
  'SELECT a$b$, $1',
  "SELECT -- it's;\n1",
  'SELECT /* a /* nested; */ "; */ 1'
])('treats %j as a single statement', (text) => {
  const statements = splitStatements(`-- first;\n${text} /* last */;; select 2`)
  expect(statements).toEqual([
    { text, start: 10, verb: 'SELECT' },
    { text: 'select 2', start: expect.any(Number), verb: 'SELECT' }
  ])
})

test('an unclosed comment is treated as a statement, so that it cannot hide the rest of a script', () => {
  expect(splitStatements('SELECT 1; /* SELECT 2;').map(({ text }) => text)).toEqual(['SELECT 1', '/* SELECT 2;'])
})

test.each([
  ['', true],
  ['SELECT 1; -- done', true],
  ['SELECT 1 -- ;', false],
  ["SELECT ';", false],
  ['SELECT 1; SELECT', false]
])('the completeness check for the script %j returns %s', (script, expected) => {
  expect(isComplete(script)).toBe(expected)
})

test('joining the lines of a statement drops comments but preserves string literals', () => {
  expect(onOneLine("SELECT a>=1.5, -- why\n  'x  y'\nFROM t;\n")).toBe("SELECT a>=1.5, 'x  y' FROM t;")
})

test('finds the position of a failure within the whole script', () => {
  const script = 'SELECT 1;\r\nSELECT 2; SELECT a\r\n  FORM t;'
  const statement = splitStatements(script)[2]!
  const at = (line: number, column: number) =>
    positionOf(script, statement, { kind: 'syntax', message: '', line, column })
  expect(at(1, 8)).toMatchObject({ line: 2, before: 'SELECT 2; SELECT ', after: 'a' })
  expect(at(2, 3)).toEqual({ index: script.indexOf('FORM'), line: 3, before: '  ', after: 'FORM t;' })
})
