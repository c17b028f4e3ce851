import { expect, test } from '@jest/globals'
import { kinds } from '@gregor/metadata'
import { sourceFiles } from '../support/sources.ts'

const table = 'packages/broker/metadata/src/kinds/table.ts'
const filesWith = (pattern: RegExp): string[] =>
  sourceFiles().flatMap(({ path, text }) => (pattern.test(text) ? [path] : []))

test('only the table of metadata kinds has a resource number of 1000 or more', () => {
  const place = String.raw`(\bkind\(|configOverrides\(|(type|resource)\w*\s*(:|[!=]?==?|[<>]=?))\s*`
  expect(filesWith(new RegExp(String.raw`${place}[1-9]_?\d{3}\b`, 'i'))).toEqual([table])
})

test('no constant in a broker package repeats the number of a kind', () => {
  // 1000 has too many other meanings.
  const numbers = Object.values(kinds).flatMap(({ type }) =>
    type === 1000 ? [] : [String(type).replace(/^\d/, '$&_?')]
  )
  const files = filesWith(new RegExp(String.raw`const \w+ = (${numbers.join('|')})\b`))
  expect(files.filter((path) => path.startsWith('packages/broker/'))).toEqual([])
})

test('only the metadata package reads the number of a kind', () => {
  expect(filesWith(/\bkinds\.\w+\.type\b/).filter((path) => !path.startsWith('packages/broker/metadata/'))).toEqual([])
})

test('kinds that share a number differ in their keys', () => {
  const places = Object.values(kinds).map(({ type, key }) => `${type} ${typeof key === 'string' ? key : '*'}`)
  expect(places).toEqual([...new Set(places)])
})
