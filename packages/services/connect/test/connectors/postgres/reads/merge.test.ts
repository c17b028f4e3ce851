import type { Random } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { seededRandom } from '../../../../../../../test/support/seeded-random.ts'
import type { Tuple } from '../../../../src/connectors/postgres/pgoutput.ts'
import { HashMerge, hashOf } from '../../../../src/connectors/postgres/reads/hash-merge.ts'
import { KeyMerge } from '../../../../src/connectors/postgres/reads/key-merge.ts'
import type { Cursor, End, Merge, RowImages, Verdict } from '../../../../src/connectors/postgres/reads/merge.ts'
import { Visibility } from '../../../../src/connectors/postgres/reads/visibility.ts'

type Row = readonly string[]
const SEEDS = Array.from({ length: 150 }, (_, index) => index + 1)
const sorted = (rows: Iterable<Tuple>) => [...rows].map((row) => row.join()).sort()

/** A table, the query that reads it, and a copy that applies what is written. */
interface Model {
  readonly rows: readonly Row[]
  mergeOf(cursor: Cursor): Merge
  write(rows: readonly Row[]): { rows: Row[]; sent: RowImages }
  select(rows: readonly Row[], cursor: Cursor, keys: Cursor['owed']): { rows: Tuple[]; end: End }
  apply(change: RowImages, verdict: Verdict): void
  /** `current` is the table at the stream's position. */
  add(row: Tuple, current: readonly Row[]): void
  copy(): Iterable<Tuple>
}

/** Interleaves writes, a stream that lags, windows and restarts, until the read is complete and the stream is idle. */
function run(random: Random, model: Model): void {
  const [states, log] = [[model.rows], [] as RowImages[]]
  let [merge, position, isDone] = [model.mergeOf({}), 0, false]
  let window: { seen: number; watermark: number; rows: Tuple[]; end: End; isHungry: boolean } | undefined
  for (let step = 0; !isDone || position < log.length; step++) {
    if (step > 5000) throw new Error('The read does not end.')
    const choice = random.int(40)
    if (choice < 12 && step < 300) {
      const { rows, sent } = model.write(states.at(-1)!)
      states.push(rows)
      log.push(sent)
    } else if (choice < 27 && position < log.length) {
      const change = log[position++]!
      model.apply(change, isDone ? 'both' : merge.change(change, window !== undefined && position > window.seen))
    } else if (choice === 27) {
      merge = model.mergeOf(JSON.parse(JSON.stringify(merge.cursor)) as Cursor)
      window = undefined
    } else if (!window && !isDone) {
      // Commits can be in the log before they are visible.
      const seen = position + random.int(log.length - position + 1)
      const keys = merge.open()
      window = { seen, watermark: log.length, isHungry: true, ...model.select(states[seen]!, merge.cursor, keys) }
    } else if (window && position >= window.watermark) {
      if (window.isHungry) merge.load(window.rows.splice(0, 1 + random.int(3)), window.rows[0] ? undefined : window.end)
      const { rows, end, isHungry } = merge.take()
      for (const row of rows) model.add(row, states[position]!)
      window = end ? undefined : { ...window, isHungry }
      if (end) merge.close()
      isDone = end === 'table'
    }
  }
  expect(sorted(model.copy())).toEqual(sorted(states.at(-1)!))
}

/** Rows have a key, a small value and a large value, which an update can leave out. */
function keyedModel(random: Random): Model {
  // An order that has nothing to do with JavaScript's.
  const rank = (key: string) => (Number(key) * 17) % 31
  let version = 0
  const fresh = (key: string): Row => [key, `${++version}`, `${version}`]
  const copy = new Map<Tuple[number], Tuple>()
  return {
    rows: Array.from({ length: random.int(25) }, (_, key) => fresh(`${key}`)),
    mergeOf: (cursor) => new KeyMerge([0], cursor, 1 + random.int(4)),
    write(rows) {
      const [key, target] = [`${random.int(31)}`, `${random.int(31)}`]
      const [old, others] = [rows.find((row) => row[0] === key), rows.filter((row) => row[0] !== key)]
      if (old && random.int(4) === 0) return { rows: others, sent: { before: [key, null, null], after: null } }
      const row = fresh(old && !rows.some((other) => other[0] === target) ? target : key)
      const before = row[0] === key ? null : [key, null, null]
      if (!old || random.int(3) === 0) return { rows: [...others, row], sent: { before, after: row } }
      return { rows: [...others, row.with(2, old[2]!)], sent: { before, after: [row[0], row[1], undefined] } }
    },
    select(rows, { after }, keys) {
      if (keys) return { rows: rows.filter((row) => keys.some(([key]) => key === row[0])), end: 'table' }
      const rest = rows.filter((row) => !after || rank(row[0]!) > rank(after[0]!))
      return { rows: rest.sort((a, b) => rank(a[0]!) - rank(b[0]!)).slice(0, 5), end: rest[5] ? 'window' : 'table' }
    },
    apply({ before, after }, verdict) {
      if (verdict !== 'both') throw new Error('A change is left out.')
      const old = copy.get((before ?? after)![0])
      if (before) copy.delete(before[0])
      if (after) copy.set(after[0], [after[0], after[1], after[2] ?? old?.[2]])
    },
    add(row, current) {
      if (!current.some((other) => other.join() === row.join()))
        throw new Error(`The row ${row.join()} is not current.`)
      copy.set(row[0], row)
    },
    copy: () => copy.values()
  }
}

function keylessModel(random: Random): Model {
  const values = 1 + random.int(30)
  const fresh = (): Row => [`${random.int(values)}`]
  const limits = { sizeMax: 200 + random.int(2000), takenSize: 1 + random.int(400) }
  const copy: Tuple[] = []
  return {
    rows: Array.from({ length: random.int(40) }, fresh),
    mergeOf: (cursor) => new HashMerge(cursor, limits),
    write(rows) {
      const index = random.int(Math.ceil(1.5 * rows.length) + 1)
      const before = rows[index] ?? null
      const after = before && random.int(2) === 0 ? null : fresh()
      return { rows: [...rows.toSpliced(index, 1), ...(after ? [after] : [])], sent: { before, after } }
    },
    select(rows, { after }) {
      const same = new Map(rows.map((row) => [hashOf(row), rows.filter((other) => other[0] === row[0])]))
      const groups = [...same].filter(([hash]) => hash >= after![0]!)
      groups.sort(([a], [b]) => (a < b ? -1 : 1))
      return { rows: groups.map(([hash, group]) => [...group[0]!, hash, `${group.length}`]), end: 'table' }
    },
    apply({ before, after }, verdict) {
      if (before && (verdict === 'both' || verdict === 'before')) {
        const index = copy.findIndex((row) => row[0] === before[0])
        if (index < 0) throw new Error(`The row ${before.join()} is deleted before it is written.`)
        copy.splice(index, 1)
      }
      if (after && (verdict === 'both' || verdict === 'after')) copy.push(after)
    },
    add(row, current) {
      const count = (rows: readonly Tuple[]) => rows.filter((other) => other[0] === row[0]).length
      copy.push(row)
      if (count(copy) > count(current)) throw new Error(`The row ${row.join()} is written too often.`)
    },
    copy: () => copy
  }
}

test.each([
  ['with a key', keyedModel],
  ['without a key', keylessModel]
])('the copy of a table %s gets only current rows, and equals the table in the end', (_, modelOf) => {
  for (const seed of SEEDS) {
    const random = seededRandom(seed)
    try {
      run(random, modelOf(random))
    } catch (cause) {
      throw new Error(`Seed ${seed} fails.`, { cause })
    }
  }
})

test('a snapshot sees the transactions that had ended, also where their IDs wrap around', () => {
  const wrap = 2 ** 32
  const text = `${3 * wrap - 2}:${3 * wrap + 5}:${3 * wrap - 2},${3 * wrap + 3}`
  const seenBy = (visibility: Visibility) => [wrap - 3, wrap - 2, wrap - 1, 3, 4, 5].map((id) => visibility.sees(id))
  expect(seenBy(new Visibility(text))).toEqual([true, false, true, false, true, false])
  expect(seenBy(new Visibility(text, true))).toEqual([true, undefined, undefined, undefined, undefined, false])
})
