// The queries of the Nexmark benchmark (Tucker et al., and its version for Flink), written from their descriptions.
// Each is written twice, once in each dialect, so that the comparison does not depend on Gregor's translation.

export interface NexmarkQuery {
  readonly name: string
  readonly kind: 'STREAM' | 'MATERIALIZED VIEW'
  readonly options?: string
  readonly gregor: string
  /** The query in Flink SQL, written with double quotes in place of backticks. */
  readonly flink: string
}

const stream = (name: string, gregor: string, flink: string, options?: string): NexmarkQuery => ({
  name,
  kind: 'STREAM',
  gregor,
  flink,
  ...(options && { options })
})
const view = (...query: Parameters<typeof stream>): NexmarkQuery => ({ ...stream(...query), kind: 'MATERIALIZED VIEW' })

const retention = "retention = '1h'"
const tumble = (table: string): string => `TABLE(TUMBLE(TABLE ${table}, DESCRIPTOR("dateTime"), INTERVAL '10' SECOND))`
const validBids = 'auction a JOIN bid b ON a.id = b.auction AND b."dateTime" BETWEEN a."dateTime" AND a.expires'
const priceRanges = ['price < 10000', 'price >= 10000 AND price < 1000000', 'price >= 1000000']
const byPrice = (call: string): string =>
  [call, ...priceRanges.map((range) => `${call} FILTER (WHERE ${range})`)].join(', ')
const bidCounts = ['count(*)', 'count(DISTINCT bidder)', 'count(DISTINCT auction)'].map(byPrice).join(', ')
const flinkDay = `DATE_FORMAT("dateTime", 'yyyy-MM-dd')`

export const queries: readonly NexmarkQuery[] = [
  stream(
    'q0',
    'SELECT auction, bidder, price, dateTime, extra FROM bid',
    'SELECT auction, bidder, price, "dateTime", extra FROM bid'
  ),
  stream(
    'q1',
    'SELECT auction, bidder, 0.908 * price AS euros, dateTime FROM bid',
    'SELECT auction, bidder, 0.908 * price, "dateTime" FROM bid'
  ),
  stream(
    'q2',
    'SELECT auction, price FROM bid WHERE auction % 123 = 0',
    'SELECT auction, price FROM bid WHERE MOD(auction, 123) = 0'
  ),
  stream(
    'q3',
    `SELECT name, city, state, a.id FROM auction a JOIN person p ON a.seller = p.id
    WHERE category = 10 AND state IN ('OR', 'ID', 'CA')`,
    `SELECT p.name, p.city, p."state", a.id FROM auction a, person p
    WHERE a.seller = p.id AND a.category = 10 AND (p."state" = 'OR' OR p."state" = 'ID' OR p."state" = 'CA')`,
    retention
  ),
  view(
    'q4',
    `SELECT category, avg(final) AS mean FROM (SELECT a.id, category, max(price) AS final FROM ${validBids} GROUP BY ALL)
    GROUP BY category`,
    `SELECT category, AVG(CAST(top AS DOUBLE))
    FROM (SELECT a.category, MAX(b.price) AS top FROM ${validBids} GROUP BY a.id, a.category) GROUP BY category`,
    retention
  ),
  stream(
    'q5',
    `SELECT window_start, auction, count(*) AS n FROM hop(bid, dateTime, INTERVAL 2 SECONDS, INTERVAL 10 SECONDS)
    GROUP BY window_start, auction QUALIFY rank() OVER (PARTITION BY window_start ORDER BY n DESC) = 1`,
    `WITH counts AS (SELECT window_start AS s, auction, COUNT(*) AS n
      FROM TABLE(HOP(TABLE bid, DESCRIPTOR("dateTime"), INTERVAL '2' SECOND, INTERVAL '10' SECOND))
      GROUP BY window_start, window_end, auction)
    SELECT c.s, c.auction, c.n FROM counts c JOIN (SELECT s, MAX(n) AS most FROM counts GROUP BY s) m
    ON c.s = m.s AND c.n >= m.most`
  ),
  view(
    'q6',
    `SELECT seller, avg(final) AS mean FROM (
      SELECT a.id, seller, max(price) AS final FROM ${validBids} GROUP BY a.id, seller
      QUALIFY row_number() OVER (PARTITION BY seller ORDER BY a.id DESC) <= 10
    ) GROUP BY seller`,
    `SELECT seller, AVG(CAST(top AS DOUBLE)) FROM (
      SELECT *, ROW_NUMBER() OVER (PARTITION BY seller ORDER BY id DESC) AS place
      FROM (SELECT a.id, a.seller, MAX(b.price) AS top FROM ${validBids} GROUP BY a.id, a.seller)
    ) WHERE place <= 10 GROUP BY seller`,
    retention
  ),
  stream(
    'q7',
    `SELECT auction, price, bidder, dateTime FROM bid
    JOIN (SELECT window_end, max(price) AS top FROM tumble(bid, dateTime, INTERVAL 10 SECONDS) GROUP BY ALL)
    ON price = top AND dateTime BETWEEN window_end - INTERVAL 10 SECONDS AND window_end`,
    `SELECT b.auction, b.price, b.bidder, b."dateTime" FROM bid b,
    (SELECT window_start AS s, window_end AS e, MAX(price) AS top FROM ${tumble('bid')} GROUP BY window_start, window_end) w
    WHERE b.price = w.top AND b."dateTime" >= w.s AND b."dateTime" <= w.e`
  ),
  stream(
    'q8',
    `SELECT id, name, p.window_start FROM tumble(person, dateTime, INTERVAL 10 SECONDS) p
    JOIN (SELECT seller, window_start FROM tumble(auction, dateTime, INTERVAL 10 SECONDS) GROUP BY ALL) a
    ON id = seller AND p.window_start = a.window_start`,
    `SELECT p.id, p.name, p.s
    FROM (SELECT id, name, window_start AS s FROM ${tumble('person')} GROUP BY id, name, window_start, window_end) p
    JOIN (SELECT seller, window_start AS s FROM ${tumble('auction')} GROUP BY seller, window_start, window_end) a
    ON p.id = a.seller AND p.s = a.s`
  ),
  view(
    'q9',
    `SELECT id, itemName, seller, bidder, price, b.dateTime FROM ${validBids}
    QUALIFY row_number() OVER (PARTITION BY id ORDER BY price DESC, b.dateTime) = 1`,
    `SELECT id, itemName, seller, bidder, price, t FROM (SELECT a.id, a.itemName, a.seller, b.bidder, b.price,
      b."dateTime" AS t, ROW_NUMBER() OVER (PARTITION BY a.id ORDER BY b.price DESC, b."dateTime") AS place FROM ${validBids})
    WHERE place = 1`,
    retention
  ),
  stream(
    'q11',
    `SELECT bidder, count(*) AS n, window_start, window_end FROM session(bid, dateTime, INTERVAL 10 SECONDS, bidder) GROUP BY ALL`,
    `SELECT bidder, COUNT(*), SESSION_START("dateTime", INTERVAL '10' SECOND), SESSION_END("dateTime", INTERVAL '10' SECOND)
    FROM bid GROUP BY bidder, SESSION("dateTime", INTERVAL '10' SECOND)`
  ),
  stream(
    'q13',
    'SELECT auction, bidder, price, label FROM bid JOIN side ON auction % 100 = side.id',
    'SELECT b.auction, b.bidder, b.price, s.label FROM bid b JOIN side s ON MOD(b.auction, 100) = s.id'
  ),
  stream(
    'q14',
    `SELECT auction, 0.908 * price AS euros,
      CASE WHEN hour(dateTime) BETWEEN 8 AND 18 THEN 'day' WHEN hour(dateTime) NOT BETWEEN 7 AND 19 THEN 'night' ELSE 'other' END AS period,
      len(regexp_extract_all(extra, 'c')) AS letters
    FROM bid WHERE euros > 1000000 AND euros < 50000000`,
    `SELECT auction, 0.908 * price,
      CASE WHEN HOUR("dateTime") >= 8 AND HOUR("dateTime") <= 18 THEN 'day'
        WHEN HOUR("dateTime") <= 6 OR HOUR("dateTime") >= 20 THEN 'night' ELSE 'other' END,
      CHAR_LENGTH(extra) - CHAR_LENGTH(REPLACE(extra, 'c', ''))
    FROM bid WHERE 0.908 * price > 1000000 AND 0.908 * price < 50000000`
  ),
  view(
    'q15',
    `SELECT dateTime::DATE AS day, ${bidCounts} FROM bid GROUP BY day`,
    `SELECT ${flinkDay}, ${bidCounts} FROM bid GROUP BY ${flinkDay}`
  ),
  view(
    'q16',
    `SELECT channel, dateTime::DATE AS day, max(strftime(dateTime, '%H:%M')), ${bidCounts} FROM bid GROUP BY channel, day`,
    `SELECT channel, ${flinkDay}, MAX(DATE_FORMAT("dateTime", 'HH:mm')), ${bidCounts} FROM bid GROUP BY channel, ${flinkDay}`
  ),
  view(
    'q17',
    `SELECT auction, dateTime::DATE AS day, ${byPrice('count(*)')}, min(price), max(price), avg(price), sum(price)
    FROM bid GROUP BY auction, day`,
    `SELECT auction, ${flinkDay}, ${byPrice('COUNT(*)')}, MIN(price), MAX(price), AVG(CAST(price AS DOUBLE)), SUM(price)
    FROM bid GROUP BY auction, ${flinkDay}`
  ),
  view(
    'q18',
    `SELECT auction, bidder, price, channel, dateTime FROM bid
    QUALIFY row_number() OVER (PARTITION BY bidder, auction ORDER BY dateTime DESC) = 1`,
    `SELECT auction, bidder, price, channel, "dateTime"
    FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY bidder, auction ORDER BY "dateTime" DESC) AS place FROM bid) WHERE place = 1`
  ),
  view(
    'q19',
    `SELECT auction, bidder, price, row_number() OVER (PARTITION BY auction ORDER BY price DESC, dateTime) AS place
    FROM bid QUALIFY place <= 10`,
    `SELECT * FROM (SELECT auction, bidder, price,
      ROW_NUMBER() OVER (PARTITION BY auction ORDER BY price DESC, "dateTime") AS place FROM bid) WHERE place <= 10`
  ),
  stream(
    'q20',
    'SELECT auction, bidder, price, itemName, expires, seller FROM bid JOIN auction a ON auction = a.id WHERE category = 10',
    'SELECT b.auction, b.bidder, b.price, a.itemName, a.expires, a.seller FROM bid b, auction a WHERE b.auction = a.id AND a.category = 10',
    retention
  ),
  stream(
    'q21',
    `SELECT auction, price, channel, coalesce(
      (list_position(['apple', 'google', 'facebook', 'baidu'], lower(channel)) - 1)::VARCHAR,
      nullif(regexp_extract(url, '[&?]channel_id=([^&]*)', 1), '')) AS channel_id
    FROM bid WHERE channel_id IS NOT NULL`,
    `SELECT * FROM (SELECT auction, price, channel, CASE LOWER(channel) WHEN 'apple' THEN '0' WHEN 'google' THEN '1'
      WHEN 'facebook' THEN '2' WHEN 'baidu' THEN '3' ELSE REGEXP_EXTRACT(url, '(&|^)channel_id=([^&]*)', 2) END AS id FROM bid)
    WHERE id IS NOT NULL`
  ),
  stream(
    'q22',
    `SELECT auction, price, split_part(url, '/', 4) AS dir1, split_part(url, '/', 5) AS dir2, split_part(url, '/', 6) AS dir3 FROM bid`,
    `SELECT auction, price, SPLIT_INDEX(url, '/', 3), SPLIT_INDEX(url, '/', 4), SPLIT_INDEX(url, '/', 5) FROM bid`
  )
]

const time = '"dateTime" TIMESTAMP(3), extra STRING, WATERMARK FOR "dateTime" AS "dateTime"'

export const flinkColumns: Readonly<Record<string, string>> = {
  person: `id BIGINT, name STRING, city STRING, "state" STRING, ${time}`,
  auction: `id BIGINT, itemName STRING, expires TIMESTAMP(3), seller BIGINT, category BIGINT, ${time}`,
  bid: `auction BIGINT, bidder BIGINT, price BIGINT, channel STRING, url STRING, ${time}`,
  side: 'id BIGINT, label STRING'
}
