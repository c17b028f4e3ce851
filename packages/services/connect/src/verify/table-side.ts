import { chunksOf } from '@gregor/base'
import type { Engine } from '../connectors/database/config/jdbc-url.ts'
import type { Cell } from '../connectors/database/database.ts'
import type { Range, Row, Side } from './compare.ts'

export interface TableQuery {
  readonly engine: Engine
  /** The table, and the condition for its rows. */
  readonly from: string
  /** The SQL for the row's version. */
  readonly version: string
  /** The SQL for each column's text. */
  readonly columns: readonly { readonly text: string; readonly isKey: boolean; readonly needsText: boolean }[]
  /** Returns a condition for the rows with the keys of these. A table without a key has none. */
  readonly matching: ((rows: readonly Row[]) => string) | undefined
  readonly rows: (sql: string) => Promise<readonly (readonly Cell[])[]>
}

/** There are 65,536 ranges. */
const RANGE_DIGITS = 4
/** A longer value is read as its hash, unless its text is needed to compare it. */
const TEXT_BYTES_MAX = 80

const KEYS_MAX = 500

const dialects = {
  postgres: {
    hash: (text) => `encode(sha256(convert_to(${text}, 'UTF8')), 'hex')`,
    marked: (text) => `coalesce('+' || ${text}, '-')`,
    number: (hex) => `('x' || ${hex})::bit(60)::int8`
  },
  mysql: {
    hash: (text) => `SHA2(CONVERT(${text} USING utf8mb4), 256)`,
    marked: (text) => `coalesce(CONCAT('+', CONVERT(${text} USING utf8mb4)), '-')`,
    number: (hex) => `CAST(CONV(${hex}, 16, 10) AS UNSIGNED)`
  }
} satisfies Record<Engine, Record<string, (sql: string) => string>>

/** Reads the checksums and rows of a table. Both engines compute the same hashes from the same texts. */
export function tableSide({ engine, from, version, columns, matching, rows }: TableQuery): Side {
  const { hash, marked, number } = dialects[engine]
  const joined = (chosen: typeof columns): string =>
    `concat_ws('\u001F', '', ${chosen.map(({ text }) => marked(text)).join(', ') || "''"})`
  const id = hash(joined(columns.filter(({ isKey }) => isKey)))
  const [range, row] = [`substr(${id}, 1, ${RANGE_DIGITS})`, joined(columns)]
  const bytes = columns.map(({ text, needsText }) =>
    needsText ? `coalesce(octet_length(${text}), 0)` : TEXT_BYTES_MAX / 2
  )
  const values = columns.map(({ text, needsText }) =>
    needsText
      ? `min(${text})`
      : `min(CASE WHEN octet_length(${text}) > ${TEXT_BYTES_MAX} THEN concat('sha256:', ${hash(text)}) ELSE ${text} END)`
  )
  const select = async (condition: string): Promise<Row[]> => {
    const found = await rows(
      `SELECT ${id}, ${hash(row)}, count(*), max(${version}), ${values.join(', ')}
       FROM ${from} AND ${condition} GROUP BY 1, 2`
    )
    return found.map(([key, , count, written, ...texts]) => ({
      range: key!.slice(0, RANGE_DIGITS),
      id: key!,
      count: Number(count),
      version: written!,
      values: texts
    }))
  }
  const inRanges = (ranges: readonly string[]) => select(`${range} IN ('${ranges.join("', '")}')`)
  return {
    async ranges() {
      const found = await rows(
        `SELECT ${range}, count(*), sum(${bytes.join(' + ')}), sum(${number(`substr(${hash(row)}, 1, 15)`)})
         FROM ${from} GROUP BY 1`
      )
      return new Map(
        found.map(([name, count, size, checksum]) => [
          name!,
          { count: Number(count), bytes: Number(size), checksum: checksum! }
        ])
      )
    },
    rows: inRanges,
    async find(wanted) {
      if (matching === undefined) return inRanges(wanted.map((one) => one.range))
      const found: Row[] = []
      for (const chunk of chunksOf(wanted, KEYS_MAX)) found.push(...(await select(matching(chunk))))
      return found
    }
  }
}

/** Reads several tables as one. */
export const unionOf = (sides: readonly Side[]): Side => ({
  async ranges() {
    const all = new Map<string, Range>()
    for (const side of sides) {
      for (const [name, { count, bytes, checksum }] of await side.ranges()) {
        const sum = all.get(name) ?? { count: 0, bytes: 0, checksum: '0' }
        const both = String(BigInt(sum.checksum) + BigInt(checksum))
        all.set(name, { count: sum.count + count, bytes: sum.bytes + bytes, checksum: both })
      }
    }
    return all
  },
  rows: (ranges) => fromEach(sides, (side) => side.rows(ranges)),
  find: (rows) => fromEach(sides, (side) => side.find(rows))
})

async function fromEach(sides: readonly Side[], read: (side: Side) => Promise<readonly Row[]>): Promise<Row[]> {
  const found: (readonly Row[])[] = []
  for (const side of sides) found.push(await read(side))
  return found.flat()
}
