import type { QueryText } from '../../src/continuous/plan/plan.ts'
import { joinViews } from './join-queries.ts'

export interface Case extends QueryText {
  /** Whether the state must be empty once the watermark has passed all records. */
  readonly drains?: boolean
  /** The result depends on when a table changes, so the compacted topics are read in the first step. */
  readonly loadsTablesFirst?: boolean
}

const stream = (select: string, options: Partial<Case> = {}): Case => ({ kind: 'stream', select, ...options })
const view = (select: string, options: Partial<Case> = {}): Case => ({ kind: 'view', select, ...options })
const drains = { drains: true }
const loadsTablesFirst = { loadsTablesFirst: true }

const tumble = (topic: string): string => `tumble(${topic}, t, INTERVAL 10 SECONDS)`
const hop = 'hop(a, t, INTERVAL 4 SECONDS, INTERVAL 10 SECONDS)'
const session = 'session(a, t, INTERVAL 3 SECONDS, k)'
const near = 'b.t BETWEEN a.t - INTERVAL 3 SECONDS AND a.t + INTERVAL 8 SECONDS'
const topBid = `SELECT a._offset AS id, a.g, b.v FROM a, b WHERE a.k = b.k AND ${near}
  QUALIFY row_number() OVER (PARTITION BY a._offset ORDER BY b.v DESC) = 1`

/** Where ties could change the result, a query orders by `_offset` as well. */
export const cases: readonly Case[] = [
  stream(
    "SELECT *, v * 2 AS w, w + 1, g.upper(), '__c1' AS text, struct_pack(k, v) AS s FROM a WHERE v > 1 OR w IS NULL"
  ),
  stream('SELECT k, unnest(tags), [x.n + v FOR x IN tags] AS shifted FROM a'),
  stream('SELECT k, tag.n, i FROM a LEFT JOIN unnest(tags) WITH ORDINALITY u(tag, i) ON true'),
  stream('SELECT k, v FROM a WHERE v > 2 UNION ALL SELECT v, k / 2 FROM b'),
  stream('SELECT k, g FROM a UNION BY NAME SELECT g, v FROM b'),
  stream('SELECT DISTINCT k, g FROM a'),
  stream('SELECT DISTINCT ON (k) k FROM a'),
  stream(
    'SELECT window_end, count(*) AS n FROM tumble((SELECT DISTINCT k, t FROM a), t, INTERVAL 5 SECONDS) GROUP BY ALL'
  ),
  view("SELECT 'any' AS text FROM (SELECT count(*) FROM a)"),
  view('SELECT k, arg_max((v, g), _offset) AS pair, max(tags) AS tags FROM a GROUP BY k'),
  stream(`SELECT k, window_start, window_end FROM ${hop}`),

  view(
    'SELECT k, count(*), count(v), sum(v), min(g), max(t), avg(v), bool_and(v > 0), bool_or(v > 3) FROM a GROUP BY k'
  ),
  view('SELECT count(*) AS n, sum(v) FILTER (k = 1) AS s, avg(v / 3) AS m, count_if(v > 2) AS big FROM a'),
  view('SELECT g, stddev(v) AS s, var_pop(v + 1e6) AS p, avg(v::DECIMAL(5, 2)) AS m FROM a GROUP BY 1'),
  view(
    'SELECT k % 2 AS odd, arg_max(v, _offset) AS l, arg_min(g, _offset) AS f, arg_max_null(v, _offset) AS n FROM a GROUP BY odd'
  ),
  view(`SELECT g, count(DISTINCT k) AS n, count(DISTINCT k) FILTER (v > 2) AS m, sum(DISTINCT v) AS s, avg(DISTINCT v) AS mean,
    max(v) - min(v) AS spread FROM a GROUP BY ALL`),
  view('SELECT count(DISTINCT k) AS n FROM a'),
  view('SELECT k, g, sum(v) AS v FROM a GROUP BY ALL HAVING v % 2 = 0 AND count(*) < 5'),
  view('SELECT n, count(*) AS keys, median(k) AS m FROM (SELECT k, count(*) AS n FROM a GROUP BY k) GROUP BY n'),
  view('SELECT tag.n, count(*) AS uses FROM a, unnest(tags) u(tag) GROUP BY ALL'),

  stream(
    `SELECT window_start, k, count(*) AS n, count(DISTINCT v) AS m FROM ${tumble('a')} GROUP BY ALL HAVING n > 1`,
    drains
  ),
  view(
    `SELECT window_start, g, sum(v) AS s FROM ${tumble('a')} GROUP BY window_start, window_end, g HAVING s % 2 = 0`,
    drains
  ),
  stream(`SELECT window_end, avg(v) AS m FROM ${hop} WHERE k > 0 GROUP BY ALL`, drains),
  view(`SELECT window_end, k, count(DISTINCT g) AS n FROM ${hop} GROUP BY ALL`, drains),
  view(
    `SELECT window_start, median(v) AS m, geomean(v + 1) AS gm, list(v ORDER BY _offset) AS l FROM ${tumble('a')} GROUP BY ALL`,
    drains
  ),
  stream(
    'SELECT k, window_start, window_end, count(*) AS n FROM session(a, t, INTERVAL 3 SECONDS, k) GROUP BY ALL',
    drains
  ),
  view('SELECT window_start, max(v) AS top FROM session(a, _timestamp, INTERVAL 2 SECONDS) GROUP BY ALL', drains),
  view('SELECT window_start, count(*) AS n FROM session(a, t, INTERVAL 3 SECONDS, k, g) GROUP BY ALL'),
  stream(
    `SELECT k, v, lag(v) OVER (PARTITION BY window_start, k ORDER BY _offset) AS before,
    rank() OVER (PARTITION BY window_end ORDER BY v) AS r FROM ${tumble('a')} QUALIFY r < 4`,
    drains
  ),
  view(
    `SELECT window_start, k, count(*) AS n, row_number() OVER (PARTITION BY window_start ORDER BY n DESC, k) AS r
    FROM ${hop} GROUP BY window_start, k QUALIFY r <= 2`,
    drains
  ),
  stream(
    `WITH n AS (SELECT window_start, k, count(*) AS n FROM ${hop} GROUP BY ALL)
    SELECT n.* FROM n JOIN (SELECT window_start, max(n) AS most FROM n GROUP BY ALL) m USING (window_start) WHERE n >= most`,
    drains
  ),
  stream(
    `SELECT a.v, b.v AS w FROM ${tumble('a')} FULL JOIN ${tumble('b')} ON a.window_end = b.window_end AND a.k = b.k`,
    drains
  ),
  stream(
    `SELECT a.window_start, count(b.v) AS n FROM ${tumble('a')} LEFT JOIN ${tumble('b')} USING (window_start, k) GROUP BY ALL`,
    drains
  ),
  stream(
    `SELECT window_start, max(n) AS most FROM tumble((SELECT window_start AS s, count(*) AS n FROM ${tumble('a')} GROUP BY ALL),
    s, INTERVAL 30 SECONDS) GROUP BY ALL`,
    drains
  ),
  stream(
    `SELECT window_end, sum(v) AS s FROM tumble((SELECT t, v FROM a UNION ALL SELECT t + INTERVAL 1 SECOND, k FROM b),
    t, INTERVAL 10 SECONDS) GROUP BY ALL`,
    drains
  ),

  view(`SELECT DISTINCT window_start, k FROM ${hop}`, drains),
  view(
    `SELECT window_end, count(*) AS n FROM (SELECT DISTINCT window_end, k FROM ${tumble('a')}) GROUP BY ALL`,
    drains
  ),
  view(`SELECT DISTINCT ON (window_start, g) window_start, g, v FROM ${hop} ORDER BY v DESC`, drains),
  view(`SELECT DISTINCT ON (window_end, k) window_end, k FROM ${tumble('a')}`, drains),
  view(
    `SELECT window_start, k, sum(v) AS s, rank() OVER (PARTITION BY window_start ORDER BY s) AS r,
    sum(s) OVER (PARTITION BY window_end) AS total FROM ${hop} GROUP BY window_start, window_end, k QUALIFY r < 3`,
    drains
  ),
  view(
    `SELECT window_end, sum(v - before) AS change FROM (SELECT window_end, v,
    lag(v) OVER (PARTITION BY window_start, k ORDER BY _offset) AS before FROM ${tumble('a')}) GROUP BY ALL`,
    drains
  ),
  view(
    `SELECT window_start, max(n) AS most FROM tumble((SELECT window_start AS s, count(*) AS n FROM ${tumble('a')} GROUP BY ALL),
    s, INTERVAL 30 SECONDS) GROUP BY ALL`,
    drains
  ),
  view(
    `SELECT window_end, sum(n) AS n FROM hop((SELECT window_start AS s, k, count(*) AS n FROM ${tumble('a')} GROUP BY ALL),
    s, INTERVAL 2 SECONDS, INTERVAL 4 SECONDS) GROUP BY ALL`,
    drains
  ),
  view(`SELECT k, window_start, count(*) AS n, median(v) AS m FROM ${session} WHERE v > 0 GROUP BY ALL`, drains),
  view(`SELECT window_end, count(*) AS n FROM ${session} GROUP BY ALL`, drains),
  view(`SELECT DISTINCT ON (k, window_start) k, window_start, v FROM ${session} ORDER BY v DESC`, drains),
  view(
    `SELECT window_start, avg(n) AS mean FROM tumble((SELECT k, window_end AS e, count(*) AS n FROM ${session} GROUP BY ALL),
    e, INTERVAL 10 SECONDS) GROUP BY ALL`,
    drains
  ),
  view(
    `SELECT k, window_end, sum(n) AS n FROM session((SELECT window_end AS e, k, count(*) AS n
    FROM tumble(a, t, INTERVAL 2 SECONDS) GROUP BY ALL HAVING n % 2 = 1), e, INTERVAL 4 SECONDS, k) GROUP BY ALL`,
    drains
  ),
  view(`SELECT k, max(n) AS most FROM (SELECT window_end, k, count(*) AS n FROM ${hop} GROUP BY ALL) GROUP BY k`),
  view(`SELECT k, count(*) AS visits FROM (SELECT DISTINCT k, window_end FROM ${session}) GROUP BY k`),
  view(
    `SELECT window_end, count(*) AS n FROM ${tumble('a')} GROUP BY window_end QUALIFY row_number() OVER (ORDER BY n DESC, window_end) <= 2`
  ),
  view(
    `SELECT window_end, x, count(*) AS n FROM (SELECT window_end, unnest(l) AS x
    FROM (SELECT window_end, list(v) AS l FROM ${tumble('a')} GROUP BY ALL)) GROUP BY ALL`,
    drains
  ),
  view(
    `SELECT e, max(n) AS most FROM (SELECT window_end AS e, count(*) AS n FROM ${tumble('a')} GROUP BY ALL
    UNION ALL SELECT t, v FROM b) GROUP BY e`
  ),

  stream(
    'SELECT a.v, c.g, d.v AS w FROM a JOIN c ON c._key = a.k::VARCHAR LEFT JOIN d ON d.k = c.k AND d.v > 1',
    loadsTablesFirst
  ),
  stream('SELECT k, a.v, c.v AS w FROM c RIGHT JOIN a USING (k) WHERE c.v IS NULL OR c.v > 1', loadsTablesFirst),
  stream('SELECT k, v FROM a ANTI JOIN c USING (k)', loadsTablesFirst),
  stream(
    `SELECT window_start, c.g, sum(a.v) AS s FROM c, ${tumble('a')} WHERE a.k = c.k GROUP BY ALL`,
    loadsTablesFirst
  ),
  stream('SELECT a.v, b.t FROM a ASOF LEFT JOIN b ON a.k = b.k AND a.t >= b.t'),
  stream('SELECT a.v, b.t FROM a ASOF JOIN b ON b.t < a.t'),
  stream(
    'SELECT a.v, c._timestamp AS since FROM a ASOF JOIN history(c) c ON a.k::VARCHAR = c._key AND a.t >= c._timestamp',
    loadsTablesFirst
  ),

  stream(`SELECT a.v, b.v AS w FROM a JOIN b ON a.k = b.k AND ${near} WHERE a.v <> b.v AND b.v > 0`, drains),
  stream(`SELECT a.v, b.v AS w FROM a LEFT JOIN b ON a.k = b.k AND ${near} AND a.v > 0 AND b.v > 0`, drains),
  stream(
    'SELECT x.v, y.g FROM a x LEFT JOIN a y ON x.k = y.k AND y.t > x.t + INTERVAL 2 SECONDS AND y.t - INTERVAL 9 SECONDS < x.t',
    drains
  ),
  stream(
    `SELECT a.v, b.g, z.k FROM a JOIN b ON a.k = b.k AND ${near}
    LEFT JOIN a z ON z.g = b.g AND z.t BETWEEN b.t AND b.t + INTERVAL 2 SECONDS`,
    drains
  ),
  stream('SELECT a.v, b.g FROM a LEFT JOIN b USING (k)', { retentionMs: 3_600_000, drains: true }),
  stream(
    `SELECT window_end, count(*) AS n FROM tumble((SELECT a.t FROM a LEFT JOIN b ON a.k = b.k AND ${near}),
    t, INTERVAL 5 SECONDS) GROUP BY ALL`,
    drains
  ),
  stream(
    `SELECT k, v FROM a JOIN (SELECT window_end, max(v) AS top FROM ${tumble('a')} GROUP BY ALL)
    ON v = top AND t BETWEEN window_end - INTERVAL 10 SECONDS AND window_end`,
    drains
  ),

  view('SELECT k, v, g FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY t DESC, _offset) = 1'),
  view('SELECT DISTINCT ON (g) g, v FROM a ORDER BY g, v NULLS FIRST'),
  view(
    'FROM (SELECT g, k, v, row_number() OVER (PARTITION BY g ORDER BY v DESC, k) AS r FROM a) WHERE k > 0 AND r BETWEEN 2 AND 3'
  ),
  view('SELECT k, sum(v) AS s FROM a GROUP BY k QUALIFY row_number() OVER (ORDER BY s DESC, k) < 3'),
  view(topBid),
  view(
    `SELECT g, avg(v) AS mean FROM (SELECT a.g, max(b.v) AS v FROM a, b WHERE a.k = b.k AND ${near} GROUP BY a._offset, a.g) GROUP BY g`
  ),
  view(`SELECT v, count(*) AS n FROM (${topBid}) GROUP BY v`),

  view('SELECT * FROM c WHERE v > 1'),
  view('SELECT _key AS id, v FROM latest(a)'),
  view('SELECT g, count(*) AS n, min(v) AS low, median(v) AS m FROM c GROUP BY g'),
  view('SELECT count(*) AS n, max(v) AS high FROM c'),
  view('SELECT DISTINCT g FROM c'),
  view(`SELECT window_start, count(*) AS n FROM hop(c, t, INTERVAL 5 SECONDS, INTERVAL 10 SECONDS) GROUP BY ALL`),
  view('SELECT g, v, row_number() OVER (PARTITION BY g ORDER BY v) AS r FROM c QUALIFY r <= 2'),
  view('SELECT c._key AS id, d.v FROM c LEFT JOIN d ON d._key = c.k::VARCHAR AND d.v <> c.v'),
  view('SELECT c._key AS x, d._key AS y, c.v + d.v AS s FROM c JOIN d USING (g)'),
  view('SELECT _key, v FROM c ANTI JOIN d USING (k)'),
  view(
    'SELECT c.g, sum(n) AS n FROM (SELECT k, count(*) AS n FROM a GROUP BY k) s JOIN c ON c._key = s.k::VARCHAR GROUP BY ALL'
  ),
  view('SELECT x.n, y.n AS m FROM (SELECT count(*) AS n FROM a) x, (SELECT count(*) AS n FROM b) y'),

  ...joinViews.map((select) => view(select))
]
