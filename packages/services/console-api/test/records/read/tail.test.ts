import { describe, expect, test } from '@jest/globals'
import { parsePositions as at } from '../../../src/records/read/range.ts'
import { Tail } from '../../../src/records/read/tail.ts'
import { batchOf, fetcherOf, sifterOf } from '../support.ts'

const log = [batchOf(Array.from({ length: 2000 }, (_, offset) => ({ offset, value: Buffer.from('x') })))]
const tailFrom = (id: string): Tail => new Tail(at(id), sifterOf(fetcherOf([log, log], 1)))

describe('Tail', () => {
  test('starts at the end offsets and can resume from an event id', async () => {
    const tail = tailFrom('')
    expect(await tail.advance(at('0:5,1:9'))).toBeUndefined()
    expect(await tailFrom(tail.id).advance(at('0:7,1:9'))).toMatchObject({
      rows: [{ offset: '6' }, { offset: '5' }],
      skipped: null
    })
  })

  test('returns 50 records from a burst, and reports the range of the skipped records', async () => {
    expect(await tailFrom('0:10').advance(at('0:2000'))).toMatchObject({
      rows: { length: 50 },
      skipped: { count: '1940', range: '0:10-1950' }
    })
  })

  test('keeps its position in a partition whose leader is unavailable', async () => {
    const tail = tailFrom('0:1,1:1')
    await tail.advance(at('0:2'))
    expect(tail.id).toBe('0:2,1:1')
  })

  test('reads a new partition from its first record', async () => {
    const tail = tailFrom('0:1')
    tail.add(1)
    expect(await tail.advance(at('0:1,1:1'))).toMatchObject({ rows: [{ partition: 1, offset: '0' }] })
  })
})
