import { expect, test } from '@jest/globals'
import { effectText, resetCommand } from '../../../src/areas/groups/offsets.ts'

const move = (from: string | null, to: string | null) => ({ topic: 'orders', partition: 0, from, to })

test('rewinds and skips are counted separately, and large offsets stay exact', () => {
  expect(effectText([move('5', '0'), move('9007199254740992', '9007199254740993')])).toBe(
    'reads 5 records again and skips 1 record'
  )
  expect(effectText([move(null, '0'), move('3', null)])).toBe('gets 1 offset and loses 1 offset')
  expect(effectText([move('5', '5')])).toBe('stays where it is')
})

test('a group name that looks like an option is still passed as a name', () => {
  expect(resetCommand('--help', undefined, ['--to-latest'])).toBe(
    'gregor groups reset-offsets --all-topics --to-latest --execute -- --help'
  )
})
