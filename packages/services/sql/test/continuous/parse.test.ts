import { describe, expect, test } from '@jest/globals'
import { createText, isContinuousStatement, parseStatement } from '../../src/continuous/statements/parse.ts'
import { isChange } from '../../src/continuous/statements/scanner.ts'

describe('statement heads', () => {
  test('CREATE has a name, options and the position of its SELECT', () => {
    const text = `-- per minute\ncreate or replace materialized view web.hits-1 /* x */
      WITH (Lateness = '1m30s', idle = never, partitions = 3, start = 'LATEST') as  SELECT ';' ;\n`
    expect(parseStatement(text)).toMatchObject({
      type: 'create',
      kind: 'view',
      ifExists: 'replace',
      name: 'web.hits-1',
      options: { latenessMs: 90_000, idleMs: 'never', partitions: 3, start: 'latest' },
      select: "SELECT ';'",
      selectPosition: text.indexOf('SELECT')
    })
  })

  test.each([
    ['DROP STREAM IF EXISTS "a-b";', { type: 'drop', kind: 'stream', mayBeMissing: true, name: 'a-b' }],
    ['drop materialized view if', { type: 'drop', kind: 'view', mayBeMissing: false, name: 'if' }],
    ['show queries -- all', { type: 'show-queries' }],
    ['/* a /* b */ SELECT */ DROP /* /* */ */ STREAM a/* /* */ b */', { type: 'drop', name: 'a' }],
    [
      "CREATE STREAM a WITH (/* /* */ ) */ idle = '1s') AS /* /* */ */ FROM b",
      { options: { idleMs: 1000 }, select: 'FROM b' }
    ],
    ['-- a\rDROP STREAM a', { type: 'drop', name: 'a' }],
    ['SHOW CREATE a--b', { type: 'show-create', name: 'a' }],
    ['CREATE STREAM IF NOT EXISTS a AS FROM b', { ifExists: 'keep', options: {}, select: 'FROM b' }]
  ])('%s is parsed', (text, statement) => {
    expect(isContinuousStatement(text)).toBe(true)
    expect(parseStatement(text)).toMatchObject(statement)
  })

  test.each(['SELECT 1', 'SHOW TABLES', '/* CREATE */ FROM a', '/* /* */ DROP */ FROM a', '"CREATE"', ''])(
    '%j is left to DuckDB',
    (text) => {
      expect([isContinuousStatement(text), isChange(text)]).toEqual([false, false])
    }
  )

  test.each([
    ['CREATE ^INDEX a AS SELECT 1', 'Expected STREAM, MATERIALIZED VIEW or TABLE, but found "INDEX"'],
    ['CREATE STREAM a ^(id INT)', 'use CREATE TABLE'],
    ['CREATE OR REPLACE STREAM ^IF NOT EXISTS a AS FROM b', 'not both'],
    ['CREATE STREAM ^"a b" AS FROM b', 'name of its topic'],
    ['CREATE STREAM ^__consumer_offsets AS FROM b', 'start with a letter or digit'],
    ['CREATE STREAM a WITH (^constructor = 1) AS FROM b', 'There is no option constructor'],
    ['CREATE STREAM a WITH (tasks = 1, ^tasks = 2) AS FROM b', 'set twice'],
    ['CREATE STREAM a WITH (lateness = ^5) AS FROM b', 'a number and a unit'],
    ["CREATE STREAM a WITH (idle = ^'0s') AS FROM b", 'a positive duration'],
    ['CREATE STREAM a WITH (tasks = ^0) AS FROM b', 'from 1 to 64'],
    ['CREATE STREAM a AS ^', 'the statement ends'],
    ['DROP STREAM ^"a', 'quote is never closed'],
    ['DROP STREAM a ^/* /* */', 'comment is never closed'],
    ['DROP STREAM a; ^DROP STREAM b', 'the end of the statement']
  ])('%s is rejected, with the error at the position marked by ^', (marked, message) => {
    const failure = { position: marked.indexOf('^'), message: expect.stringContaining(message) }
    expect(() => parseStatement(marked.replace('^', ''))).toThrow(expect.objectContaining(failure))
  })

  test('the text of SHOW CREATE parses to the same query', () => {
    const options = { latenessMs: 0, idleMs: 1500, retentionMs: 172_800_000, tasks: 2, format: 'json_schema' } as const
    const query = { kind: 'stream', options, select: 'SELECT 1 -- one' } as const
    expect(parseStatement(createText('1.a', query))).toMatchObject({ name: '1.a', ...query })
  })
})
