// `$bid` and `$auction` stand for the topics. Flink runs the same SELECT, translated to its dialect. A query that has a
// `key` runs as a view. `table` means that all auctions are written before the query starts.
export const shapes = {
  filter: { select: 'SELECT auction, price FROM $bid WHERE auction % 123 = 0' },
  rewrite: { select: 'SELECT auction, bidder, 0.908 * price AS euros, channel, url, extra FROM $bid' },
  aggregate: {
    select: `SELECT auction, count(*) AS n, count(*) FILTER (price < 10000) AS cheap, min(price) AS low,
      max(price) AS high, avg(price) AS mean FROM $bid GROUP BY auction`,
    key: 'auction'
  },
  tumble: {
    select: `SELECT window_start, auction, count(*) AS n, max(price) AS high
      FROM tumble($bid, _timestamp, INTERVAL 10 SECONDS) GROUP BY ALL`
  },
  hop: {
    select: `SELECT window_start, auction, count(*) AS n
      FROM hop($bid, _timestamp, INTERVAL 2 SECONDS, INTERVAL 10 SECONDS) GROUP BY ALL`
  },
  session: {
    select: `SELECT window_start, bidder, count(*) AS n
      FROM session($bid, _timestamp, INTERVAL 2 SECONDS, bidder) GROUP BY ALL`
  },
  top: {
    select: `SELECT auction, bidder, price, row_number() OVER (PARTITION BY auction ORDER BY price DESC) AS place
      FROM $bid QUALIFY place <= 3`,
    key: 'auction,place'
  },
  lookup: {
    select: 'SELECT b.price, a.seller FROM $bid b JOIN latest($auction) a ON b.auction = a.id WHERE a.category = 10',
    table: true
  },
  join: {
    select: `SELECT b.price, a.seller FROM $bid b JOIN $auction a ON b.auction = a.id
      AND b._timestamp BETWEEN a._timestamp AND a._timestamp + INTERVAL 5 SECONDS WHERE a.category = 10`
  }
}
