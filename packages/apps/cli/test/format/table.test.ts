import { describe, expect, test } from '@jest/globals'
import { printable } from '@gregor/base/format'
import { table } from '../../src/format/table.ts'

describe('table', () => {
  test('right-aligns numbers, left-aligns text, shows empty cells as a dash and trims each line', () => {
    const rows = [
      ['orders', 12, null],
      ['a-much-longer-name', 3, 'up']
    ]
    expect(table(['topic', 'partitions', 'state'], rows)).toBe(
      [
        'TOPIC               PARTITIONS  STATE',
        'orders                      12  -',
        'a-much-longer-name           3  up'
      ].join('\n')
    )
  })

  test('escapes terminal control characters', () => {
    expect(printable('a\u001b[31mb\nc')).toBe('a\\x1b[31mb\\x0ac')
    expect(table(['name'], [['x\u0007']])).toBe('NAME\nx\\x07')
  })
})
