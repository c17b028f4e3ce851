import type { seededRandom } from '../../../support/seeded-random.ts'
import type { TestPostgres } from '../postgres.ts'

export type Random = ReturnType<typeof seededRandom>

export interface Column {
  /** Quoted, as are the names of tables. */
  readonly name: string
  readonly type: string
  readonly isKey: boolean
  readonly isGenerated: boolean
  readonly isNullable: boolean
}

export interface Table {
  readonly name: string
  readonly columns: readonly Column[]
  readonly partitions: readonly string[]
}

export const KEYS = 200

export const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.int(items.length)]!

export const firstSchema = `CREATE TYPE mood AS ENUM ('calm', 'busy');
  CREATE TABLE mark (id int PRIMARY KEY);
  CREATE TABLE users (id int PRIMARY KEY, name varchar(40) NOT NULL DEFAULT 'new', bio text, mood mood, score real);
  CREATE TABLE orders (id int PRIMARY KEY, total numeric(8,2), count int, placed timestamp(6), tags int[]);
  CREATE TABLE sales (id int PRIMARY KEY, note text, period interval) PARTITION BY RANGE (id);
  CREATE TABLE sales_low PARTITION OF sales FOR VALUES FROM (0) TO (${KEYS / 2});
  CREATE TABLE sales_high PARTITION OF sales FOR VALUES FROM (${KEYS / 2}) TO (${KEYS});
  CREATE TABLE events (kind int, detail text);
  ALTER TABLE events REPLICA IDENTITY FULL;
  INSERT INTO users SELECT n, 'user ' || n, NULL, 'calm', n / 3.0 FROM generate_series(0, 60) n;
  INSERT INTO orders SELECT n, n / 4.0, n, '2026-01-31 10:00', '{1,2}' FROM generate_series(0, 8000) n;
  INSERT INTO sales SELECT n, 'sale', '1 month' FROM generate_series(0, ${KEYS - 1}, 3) n;
  INSERT INTO events SELECT n % 50, 'event' FROM generate_series(0, 3000) n`

/** The test keeps no model of the schema. It asks the catalog, so that a restore takes the schema back too. */
export async function tablesOf(server: TestPostgres): Promise<Table[]> {
  const rows = await server.query(`SELECT json_build_object('name', quote_ident(relname),
      'partitions', ARRAY(SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent = c.oid ORDER BY 1),
      'columns', ARRAY(SELECT json_build_object('name', quote_ident(attname), 'type', format_type(atttypid, atttypmod),
          'isGenerated', attgenerated <> '', 'isNullable', NOT attnotnull,
          'isKey', EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND attnum = ANY (indkey)))
        FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)) AS table
    FROM pg_class c WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition
      AND relname <> 'mark' ORDER BY relname`)
  return rows.map((row) => JSON.parse(row['table']!) as Table)
}

/** Hashes do not compress, so this text is stored outside its row. */
const largeText = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 200) n)"

const values: readonly (readonly [RegExp, readonly string[]])[] = [
  [/\[\]$/, ["'{}'", "'{1,NULL}'", "'{{1,2},{3,4}}'", "'[0:1]={5,6}'"]],
  [/^bigint/, ['7', '3000000000', '9007199254740993']],
  [/^integer/, ['0', '-5', '41']],
  [/^numeric/, ['0', '19.99', '-0.5']],
  [/^real/, ['0.1', "'NaN'", '1e10']],
  [/^double/, ['52.520008123456', '0.1']],
  [/^boolean/, ['true', 'false']],
  [/^timestamp/, ["'2026-03-29 02:30:00.123456'", "'1969-12-31 23:59:59.5'"]],
  [/^interval/, ["'1 month'", "'-1 day 2 hours'"]],
  [/^json/, [`'{"b": 1.50, "a": [null]}'`, `'"text"'`]],
  [/^uuid/, ["'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"]],
  [/^mood/, ['enum_first(NULL::mood)', 'enum_last(NULL::mood)']],
  [/^text/, ["''", "'é''\\'", "'plain'", largeText]],
  [/./, ["'short'", "'ü'"]]
]

function valueOf(random: Random, { type, isKey, isNullable }: Column): string {
  if (isKey) return String(random.int(KEYS))
  return isNullable && random.int(5) === 0 ? 'NULL' : pick(random, values.find(([form]) => form.test(type))![1])
}

/** Draws an insert, update or delete. Some updates change the key. */
export function drawWrite(random: Random, { name, columns }: Table): string {
  const written = columns.filter(({ isGenerated }) => !isGenerated)
  const key = columns.find(({ isKey }) => isKey)
  const some = key
    ? `${key.name} = ${random.int(KEYS)}`
    : `ctid = (SELECT ctid FROM ${name} OFFSET ${random.int(KEYS)} LIMIT 1)`
  const column = pick(random, written)
  const row = written.map((one) => valueOf(random, one))
  return pick(random, [
    `INSERT INTO ${name} (${written.map((one) => one.name).join(', ')}) VALUES (${row.join(', ')})`,
    `UPDATE ${name} SET ${column.name} = ${valueOf(random, column)} WHERE ${some}`,
    `UPDATE ${name} SET ${column.name} = ${valueOf(random, column)} WHERE ${some}`,
    `DELETE FROM ${name} WHERE ${some}`
  ])
}

/** Returns a table's rows as PostgreSQL prints them. */
export async function printedRows(server: TestPostgres, { name, columns }: Table): Promise<string[]> {
  const rows = await server.query(`SELECT ROW(${columns.map((one) => one.name).join(', ')}) AS row FROM ${name}`)
  return rows.map(({ row }) => row!).toSorted()
}
