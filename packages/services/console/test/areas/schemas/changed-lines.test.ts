import { expect, test } from '@jest/globals'
import { changedLines } from '../../../src/areas/schemas/changed-lines.ts'

const schemaOf = (lines: readonly string[]) => ({ schema: lines.join('\n'), references: [] })

test('a trailing comma is not shown as a change if it was added only because a new field follows it', () => {
  expect(changedLines(schemaOf(['a']), schemaOf(['a,', 'b']))).toEqual([
    { kind: 'same', text: 'a,' },
    { kind: 'added', text: 'b' }
  ])
})

test('a long run of unchanged lines is collapsed', () => {
  const equal = Array.from({ length: 100 }, (_, index) => String(index))
  const lines = changedLines(schemaOf([...equal, 'old']), schemaOf([...equal, 'new']))
  expect(lines.filter(({ kind }) => kind !== 'same').map(({ text }) => text)).toEqual([
    '… 84 unchanged lines',
    'old',
    'new'
  ])
})

test('a different version of a reference is shown as a change', () => {
  const referring = (version: number) => ({ schema: 'a', references: [{ name: 'Money', subject: 'money', version }] })
  expect(changedLines(referring(1), referring(2)).map(({ kind }) => kind)).toEqual(['removed', 'added', 'same'])
})
