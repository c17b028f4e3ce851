import type { seededRandom } from '../../../support/seeded-random.ts'

type Random = ReturnType<typeof seededRandom>

export const createDrawnTypes = `CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE EXTENSION ltree;
  CREATE TYPE mood AS ENUM ('sad', 'NULL', 'a, "b"'); CREATE TYPE stay AS (length interval, since timestamptz, note text);
  CREATE DOMAIN code AS char(4); CREATE DOMAIN grid AS int[]; CREATE DOMAIN period AS interval`

/** Returns, for each column type, a function that draws the text of a value. */
export function valueDrawers(random: Random): Record<string, () => string> {
  const pick = <Item>(...items: Item[]): Item => items[random.int(items.length)]!
  const repeat = (count: number, draw: () => string) => Array.from({ length: count }, draw)
  const digits = (count: number) => repeat(count, () => pick('0', '9', String(random.int(10)))).join('')
  const signed = (limit: number) => pick(0, random.int(2 * limit) - limit)
  const bits = (count: number) => repeat(count, () => pick('0', '0', '1')).join('')
  const word = () => repeat(random.int(4), () => pick(' ', 'a', 'É', '😀', '"', '\\', ',', '{', "'", '\n')).join('')
  const text = () => pick(word(), word(), 'NULL')
  const clock = () => `${random.int(24)}:${random.int(60)}:${random.int(60)}.${digits(1 + random.int(6))}`
  const time = () => pick(clock(), clock(), '24:00:00')
  const day = () => `${String(1 + random.int(pick(4000, 30_000))).padStart(4, '0')}-0${1 + random.int(9)}-28`
  const moment = () =>
    pick(
      `${day()} ${clock()}`,
      `0044-03-15 ${clock()} BC`,
      '0001-12-31 BC',
      '294276-12-31 23:59:59.999999',
      '-infinity'
    )
  const float = (exponent: number) =>
    pick(`${signed(9)}.${digits(17)}e${signed(exponent)}`, `0.${digits(17)}`, '-0', 'NaN', 'Infinity', '-Infinity')
  const interval = () =>
    `${signed(2000)} mons ${signed(400)} days ${pick('+', '-')}${pick(clock(), '0:00:00.5', '2000000:00:00.000001')}`
  const json = () =>
    pick(`{"b": 1.0,  "a": [${1 + random.int(9)}${digits(25)}], "b": -0}`, 'null', ' "x" ', '1e2', '[]')
  const scalars: Record<string, () => string> = {
    bool: () => pick('t', 'f'),
    int2: () => String(signed(32_767)),
    int4: () => String(signed(1e9)),
    int8: () => pick(`-${digits(18)}`, '9223372036854775807'),
    oid: () => digits(9),
    float4: () => float(30),
    float8: () => float(300),
    numeric: () => pick(`-${digits(40)}.${digits(40)}`, `${digits(2)}.500`, 'NaN', 'Infinity', '-Infinity'),
    'numeric(12,4)': () => pick(`${signed(9999)}.${digits(2)}`, 'NaN'),
    money: () => `${signed(1e9)}.${digits(2)}`,
    text,
    'varchar(9)': text,
    'char(6)': text,
    '"char"': () => pick('a', ' '),
    name: text,
    citext: text,
    bytea: () => `\\x${digits(2 * random.int(4))}`,
    bit: () => bits(1),
    'bit(12)': () => bits(12),
    'bit(70)': () => bits(70),
    varbit: () => bits(random.int(12)),
    'varbit(1)': () => bits(random.int(2)),
    date: () => pick(day(), '0044-03-15 BC', '5874897-12-31', 'infinity', '-infinity'),
    time,
    'time(2)': time,
    timetz: () => time() + pick('+00', '+09', '-03:30', '+05:45:10'),
    timestamp: moment,
    'timestamp(3)': () => pick(`${day()} ${clock()}`, 'infinity'),
    timestamptz: moment,
    interval,
    uuid: () => digits(32),
    json,
    jsonb: json,
    xml: () => pick('<a  b="1">c</a>', 'text'),
    inet: () => pick('192.0.2.1', '192.0.2.1/24', '2001:db8::1'),
    cidr: () => '192.0.2.0/24',
    macaddr: () => digits(12),
    point: () => `(${float(300)},${float(300)})`,
    box: () => '(1,2),(0.1,-3)',
    int4range: () => pick('empty', `[${signed(9)},)`),
    numrange: () => '(1.50,2.5]',
    tstzrange: () => `[${day()} ${clock()}+02,infinity)`,
    tsvector: () => 'a:1A fat cat',
    ltree: () => 'a.b',
    hstore: () => pick('', 'b=>1, 10=>NULL, 2=>"\\"", aa=>""'),
    mood: () => pick('sad', 'NULL', 'a, "b"'),
    stay: () => `("${interval()}","${moment()}",)`,
    code: () => pick('a', 'abcd'),
    period: interval
  }
  const arrayOf = (draw: () => string) => () => {
    const item = () => pick('NULL', ...repeat(3, () => `"${draw().replaceAll(/["\\]/g, '\\$&')}"`))
    const pair = () => `{${item()},${item()}}`
    return pick('{}', pair(), pair(), `{${pair()},${pair()}}`, `[-1:0]=${pair()}`)
  }
  const arrays = Object.entries(scalars)
    .filter(([type]) => type !== 'box')
    .map(([type, draw]) => [`${type}[]`, arrayOf(draw)])
  return { ...scalars, ...Object.fromEntries(arrays), grid: arrayOf(scalars['int4']!) }
}
