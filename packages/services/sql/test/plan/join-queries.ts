const tumble = (topic: string): string => `tumble(${topic}, t, INTERVAL 10 SECONDS)`
const near = 'b.t BETWEEN a.t - INTERVAL 3 SECONDS AND a.t + INTERVAL 8 SECONDS'
const shop = 'c._key = a.k::VARCHAR'
const counts = (topic: string): string => `(SELECT window_start, k, count(*) AS n FROM ${tumble(topic)} GROUP BY ALL)`
/** The SELECT leaves open which of two versions with the same time wins, so only the time of a version is selected. */
const asOf = 'b ON a.k = b.k AND a.t >= b.t'

/** Views with joins. Each must equal its SELECT after every step, however late a record or a table row comes. */
export const joinViews: readonly string[] = [
  // These keep partial results of the stream.
  `SELECT c.g, count(*) AS n, sum(a.v) AS s, avg(a.v / 3) AS m, max(a.t) AS last, min(a.v) AS low, stddev(a.v) AS d,
    arg_max(a.g, a._offset) AS newest FROM a JOIN c ON ${shop} GROUP BY ALL`,
  `SELECT c.g, a.v % 2 AS odd, count(c.v) AS n, sum(c.v) AS s, avg(c.v / 7) AS m, count_if(c.v > 2) AS big,
    sum(a.v) FILTER (a.g = 'x') AS x FROM a LEFT JOIN c ON a.k = c.k AND a.v > 0 GROUP BY ALL`,
  `SELECT count(*) AS n, sum(a.v * 1e12) AS huge, max(c.v) AS high FROM c JOIN a ON a.k + 1 > c.k WHERE a.g <> c.g`,
  `SELECT d.g, count(DISTINCT a.v) AS n, count(DISTINCT a.v) FILTER (a.g = 'x') AS x, sum(DISTINCT c.v) AS s, count(*) AS all_rows
    FROM a JOIN c ON ${shop} LEFT JOIN d ON d.k = c.k GROUP BY ALL`,
  'SELECT g, sum(v) AS s FROM a SEMI JOIN c USING (k) GROUP BY g HAVING count(*) > 1',
  'SELECT DISTINCT g FROM a ANTI JOIN c USING (k)',
  `SELECT window_start, c.g, sum(a.v) AS s FROM ${tumble('a')} JOIN c USING (k) GROUP BY window_start, window_end, c.g`,
  'SELECT u.x.n AS mine, w.y.n AS theirs, count(*) AS n FROM a JOIN c USING (k), unnest(a.tags) u(x), unnest(c.tags) w(y) GROUP BY ALL',
  `SELECT c.g, sum(a.v) AS s FROM a JOIN c ON ${shop} GROUP BY c.g QUALIFY row_number() OVER (ORDER BY s DESC, c.g) <= 2`,
  'SELECT n, count(*) AS m FROM a JOIN (SELECT k, count(*) AS n FROM a GROUP BY k) USING (k) GROUP BY n',

  // These retain its rows.
  `SELECT c.g, sum(a.v * c.v) AS s, min(a.v - c.v) AS low, bit_xor(a.v) AS bits FROM a LEFT JOIN c ON ${shop} GROUP BY ALL`,
  `SELECT c.g, median(a.v) AS m FROM a JOIN c ON ${shop} GROUP BY ALL`,
  'SELECT c.g, count(*) AS n, count(a.v) AS sold FROM c LEFT JOIN a USING (k) GROUP BY ALL',
  'SELECT _key, v FROM c ANTI JOIN a USING (k, v)',
  `SELECT c.g, a.v, row_number() OVER (PARTITION BY c.g ORDER BY a.v DESC) AS r FROM a JOIN c ON ${shop} QUALIFY r <= 2`,
  'SELECT k, a.g, c.v FROM (SELECT DISTINCT k, g FROM a) a LEFT JOIN (SELECT k, max(v) AS v FROM c GROUP BY k) c USING (k)',
  `SELECT d.g, sum(x.v * d.v) AS s FROM (SELECT a.v, unnest(c.tags).n AS k FROM a JOIN c USING (k)) x JOIN d USING (k) GROUP BY ALL`,
  'SELECT g, sum(v) AS s, max(v) AS high FROM (SELECT c.g, a.v FROM a JOIN c USING (k) UNION ALL SELECT g, v FROM b) GROUP BY g',
  `SELECT g, window_start, count(*) AS n FROM session((SELECT a.t, c.g FROM a JOIN c ON ${shop}), t, INTERVAL 3 SECONDS, g) GROUP BY ALL`,

  `SELECT b.g, count(*) AS n, sum(a.v / 10) AS s, min(a.t) AS first, count(DISTINCT a.v) AS m
    FROM a LEFT JOIN b ON a.k = b.k AND ${near} GROUP BY ALL`,
  `SELECT a.g, count(*) AS n FROM a ANTI JOIN b ON a.k = b.k AND ${near} GROUP BY ALL`,
  'SELECT x.g, y.g AS h, count(*) AS n FROM a x FULL JOIN a y ON x.k = y.v GROUP BY ALL',
  `SELECT c.g, count(b.v) AS n FROM a LEFT JOIN b ON a.k = b.k AND ${near} JOIN c ON ${shop} GROUP BY ALL`,
  `SELECT window_end, count(b) AS n FROM tumble((SELECT a.t, b.v AS b FROM a LEFT JOIN b ON a.k = b.k AND ${near}),
    t, INTERVAL 5 SECONDS) GROUP BY ALL`,
  `SELECT DISTINCT ON (a.g) a.g, b.v FROM a LEFT JOIN b ON a.k = b.k AND ${near} ORDER BY a._offset DESC, b.v`,

  `SELECT window_start, k, x.n, y.n AS m FROM ${counts('a')} x LEFT JOIN ${counts('b')} y USING (window_start, k)`,
  `SELECT a.window_start, count(b.v) AS n FROM ${tumble('a')} LEFT JOIN ${tumble('b')} USING (window_start, k) GROUP BY ALL`,
  `SELECT count(x.n) AS n, count(*) AS m FROM ${counts('a')} x FULL JOIN ${counts('b')} y ON x.window_start = y.window_start AND x.k = y.k`,
  `SELECT window_start, n, max(v) AS high FROM ${tumble('a')} LEFT JOIN ${counts('b')} x USING (window_start, k) GROUP BY ALL`,
  `SELECT window_start, x.k, n, c.g FROM ${counts('a')} x JOIN c ON c._key = x.k::VARCHAR`,
  `SELECT window_end, count(*) AS n FROM a JOIN (SELECT window_end, max(v) AS top FROM ${tumble('a')} GROUP BY ALL)
    ON v = top AND t BETWEEN window_end - INTERVAL 10 SECONDS AND window_end GROUP BY ALL`,

  `SELECT window_end, count(*) AS n, max(v) AS high FROM tumble((SELECT a.t, b.v FROM a JOIN b ON a.k = b.k
    AND b.t::TIMESTAMPTZ BETWEEN a.t - INTERVAL 9 SECONDS AND a.t - INTERVAL 1 SECOND), t, INTERVAL 5 SECONDS) GROUP BY ALL`,
  `SELECT window_end, count(*) AS n FROM ${tumble('a')} JOIN ${tumble('b')} USING (window_end, k) GROUP BY ALL`,

  `SELECT b.t, count(*) AS n, sum(a.v) AS s FROM a ASOF LEFT JOIN ${asOf} GROUP BY ALL`,
  'SELECT a.g, sum(epoch(a.t - b.t)) AS age, max(b.t) AS newest FROM a ASOF JOIN b ON b.t < a.t GROUP BY ALL',
  `SELECT window_start, count(since) AS n, min(since) AS oldest FROM tumble((SELECT a.t, c._timestamp AS since
    FROM a ASOF LEFT JOIN history(c) c ON a.k = c._key AND a.t >= c._timestamp), t, INTERVAL 5 SECONDS) GROUP BY ALL`,
  `SELECT x.n, count(*) AS m FROM a ASOF JOIN ${counts('b')} x ON a.k = x.k AND a.t >= x.window_start GROUP BY ALL`
]
