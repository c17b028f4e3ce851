import { expect, test } from '@jest/globals'
import { commonType, holds } from '../../../../src/connectors/database/evolution/column-changes.ts'

/** For each type, the samples that it stores exactly. */
const numbers = ['7', '70000', '2^53 + 1', 'real 0.1', 'double 0.1', '19.99']
const stores: Record<string, readonly string[]> = {
  smallint: ['7'],
  integer: ['7', '70000'],
  bigint: ['7', '70000', '2^53 + 1'],
  real: ['7', 'real 0.1'],
  'double precision': ['7', '70000', 'real 0.1', 'double 0.1'],
  numeric: numbers,
  boolean: ['true'],
  date: ['day'],
  timestamp: ['day', 'noon'],
  timestamptz: ['day', 'noon', 'instant'],
  'integer[]': ['{7}'],
  'bigint[]': ['{7}', '{2^53 + 1}']
}
stores['text'] = Object.values(stores).flat()

test('the type that a column gets stores its old values and the new ones, for every pair of types', () => {
  for (const [column, old] of Object.entries(stores)) {
    for (const [field, added] of Object.entries(stores)) {
      const type = holds('postgres', column, field) ? column : commonType('postgres', column, field)
      const lost = [...old, ...added].filter((sample) => !stores[type]!.includes(sample))
      expect({ column, field, lost }).toEqual({ column, field, lost: [] })
    }
  }
})

test.each([
  ['int(11)', 'bigint', 'bigint'],
  ['decimal(65,2)', 'decimal(65,4)', 'decimal(65,4)'],
  ['decimal(65,4)', 'decimal(65,2)', 'decimal(65,4)'],
  ['longtext', 'longblob', 'longblob'],
  ['tinyint(1)', 'int', 'longtext'],
  ['varchar(255)', 'longtext', 'varchar(255)']
])('in MySQL, %s and %s values need %s', (column, field, type) => {
  expect(holds('mysql', column, field) ? column : commonType('mysql', column, field)).toBe(type)
})
