import { describe, expect, test } from '@jest/globals'
import { groupBy } from '@gregor/base'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { compare, type Comparison, type Side } from '../../src/verify/compare.ts'

type Table = Map<number, { readonly value: number; readonly version: number }>

const KEYS = 40
const rangeOf = (key: number): string => String(key % 7)

/** `afterRead` lets the application and the connectors act between any two reads. */
function sideOf(table: Table, afterRead: () => void, rowBytes = 10): Side {
  const reading = <Result>(result: Result): Promise<Result> => {
    afterRead()
    return Promise.resolve(result)
  }
  const rows: Side['rows'] = (ranges) =>
    reading(
      Array.from(table, ([key, { value, version }]) => {
        return { range: rangeOf(key), id: `${key}`, count: 1, version: `${version}`, values: [`${key}`, `${value}`] }
      }).filter(({ range }) => ranges.includes(range))
    )
  return {
    ranges: () =>
      reading(
        new Map(
          Array.from(
            groupBy([...table], ([key]) => rangeOf(key)),
            ([range, rows]) => {
              const checksum = String(rows.map(([key, { value }]) => `${key}=${value}`).toSorted())
              return [range, { count: rows.length, bytes: rows.length * rowBytes, checksum }]
            }
          )
        )
      ),
    rows,
    find: (wanted) => rows(wanted.map(({ range }) => range))
  }
}

const columns = [
  { name: 'id', isKey: true },
  { name: 'value', isKey: false }
]
const tableOf = (...keys: number[]): Table => new Map(keys.map((key) => [key, { value: 0, version: 0 }]))
const still = (source: Table, target: Table, more?: Partial<Comparison>) =>
  compare({
    source: sideOf(source, () => {}),
    target: sideOf(target, () => {}),
    columns,
    isShared: false,
    catchUp: () => Promise.resolve(undefined),
    ...more
  })

describe('comparing a table with its copy', () => {
  test('reports exactly the corrupted rows, while the copy lags behind random writes', async () => {
    for (let seed = 1; seed <= 300; seed++) {
      const random = seededRandom(seed)
      // The application writes only below KEYS, and the corrupted rows are above.
      const keys = Array.from({ length: 2 * KEYS }, (_, key) => key)
      const [source, target] = [tableOf(...keys), tableOf(...keys)]
      const expected = { missing: random.int(3), extra: random.int(3), changed: random.int(3) }
      for (let row = 0; row < expected.missing; row++) target.delete(KEYS + row)
      for (let row = 0; row < expected.extra; row++) source.delete(KEYS + 10 + row)
      for (let row = 0; row < expected.changed; row++) target.set(KEYS + 20 + row, { value: 9, version: 0 })
      const backlog: (() => void)[] = []
      let version = 0
      const deliver = (count: number) => backlog.splice(0, count).forEach((apply) => apply())
      const act = () => {
        for (let writes = random.int(6); writes > 0; writes--) {
          // With so few values, rows often return to an earlier one.
          const [key, row] = [
            random.int(KEYS),
            random.int(8) ? { value: random.int(2), version: ++version } : undefined
          ]
          const write = (table: Table) => void (row ? table.set(key, row) : table.delete(key))
          write(source)
          backlog.push(() => write(target))
        }
        deliver(random.int(4))
      }
      act()
      const rowBytes = random.int(2) ? 10 : 1 << 20
      const outcome = await compare({
        source: sideOf(source, act, rowBytes),
        target: sideOf(target, act, rowBytes),
        columns,
        isShared: false,
        catchUp: () => {
          deliver(Infinity)
          return Promise.resolve(undefined)
        }
      })
      expect({ seed, ...outcome }).toMatchObject({ seed, ...expected, isPartial: false, behind: undefined })
    }
  })

  test('names the key and the columns of a changed row', async () => {
    const { examples } = await still(tableOf(1, 2), tableOf(1).set(2, { value: 5, version: 0 }))
    expect(examples).toEqual([{ kind: 'changed', key: { id: '2' }, columns: ['value'] }])
  })

  test.each([
    ['clears a counter whose copy has its earlier values', (value: number) => value - 3, 0],
    ['counts a counter as busy if its copy has other values', (value: number) => -value, 1]
  ])('%s', async (_, copied, busy) => {
    const [source, target] = [tableOf(1), tableOf(1).set(1, { value: -1, version: 0 })]
    let version = 0
    const count = () => {
      source.set(1, { value: ++version, version })
      target.set(1, { value: copied(version), version })
    }
    const catchUp = async (meanwhile?: () => Promise<void>) => {
      for (let step = 0; step < 9; step++) await (meanwhile?.() ?? Promise.resolve().then(count))
      return undefined
    }
    expect(await still(source, target, { source: sideOf(source, count), catchUp })).toMatchObject({ busy, changed: 0 })
  })

  test('gives the reason if the copy cannot catch up', async () => {
    const outcome = await still(tableOf(1, 2), tableOf(1), { catchUp: () => Promise.resolve('It is paused.') })
    expect(outcome).toMatchObject({ sourceRows: 2, targetRows: 1, missing: 1, behind: 'It is paused.' })
  })

  test("accepts other tables' rows in a shared target", async () => {
    expect(await still(tableOf(1, 2), tableOf(1, 3), { isShared: true })).toMatchObject({ missing: 1, extra: 0 })
  })
})
