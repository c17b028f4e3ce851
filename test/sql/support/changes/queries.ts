export interface ChangedQuery {
  readonly name: string
  readonly head: string
  readonly inputs: readonly string[]
  /** A replacement changes from one of these to another. */
  readonly selects: readonly string[]
  /** Turns a SELECT into one that plain DuckDB can run. */
  readonly plain?: (select: string) => string
}

const view = (name: string, options = '') => ({ name, head: `MATERIALIZED VIEW ${name} ${options}` })

const plainWindows = (select: string): string =>
  select
    .replace(
      'tumble(orders, t, INTERVAL 1 MINUTE)',
      '(SELECT *, time_bucket(INTERVAL 1 MINUTE, t) AS window_start FROM orders)'
    )
    .replace(
      'hop(orders, t, INTERVAL 1 MINUTE, INTERVAL 3 MINUTES)',
      '(SELECT orders.*, time_bucket(INTERVAL 1 MINUTE, t) - to_minutes(n) AS window_start FROM orders, range(3) r(n))'
    )
    .replace(
      'session(orders, t, INTERVAL 15 SECONDS, shop)',
      `(SELECT *, min(t) OVER (PARTITION BY shop, number) AS window_start FROM (
         SELECT *, count_if(gap > INTERVAL 15 SECONDS) OVER (PARTITION BY shop ORDER BY t) AS number FROM (
           SELECT *, coalesce(t - lag(t) OVER (PARTITION BY shop ORDER BY t), INTERVAL 1 DAY) AS gap FROM orders)))`
    )

const overWindows = (name: string, from: string, ...items: string[]): ChangedQuery => ({
  ...view(name),
  inputs: ['orders'],
  selects: items.map((item) => `SELECT window_start, shop, ${item} FROM ${from} GROUP BY ALL`),
  plain: plainWindows
})

export const changedQueries: readonly ChangedQuery[] = [
  {
    ...view('totals'),
    inputs: ['orders'],
    selects: [
      'SELECT shop, sum(amount) AS total FROM orders GROUP BY shop',
      'SELECT shop, sum(amount) AS total, sum(amount) > 9000 AS is_large FROM orders GROUP BY shop',
      'SELECT shop, sum(amount) AS total, max(amount) AS most FROM orders WHERE amount > 100 GROUP BY shop'
    ]
  },
  overWindows(
    'hopping',
    'hop(orders, t, INTERVAL 1 MINUTE, INTERVAL 3 MINUTES)',
    'sum(amount) AS total',
    'count(DISTINCT id % 7) AS kinds'
  ),
  overWindows(
    'middles',
    'tumble(orders, t, INTERVAL 1 MINUTE)',
    'quantile_disc(id, 0.5) AS middle',
    'list(id ORDER BY id) AS ids'
  ),
  overWindows('visits', 'session(orders, t, INTERVAL 15 SECONDS, shop)', 'count(*) AS n', 'max(t) AS last'),
  {
    ...view('by_city'),
    inputs: ['orders', 'shops'],
    selects: ['JOIN', 'LEFT JOIN'].map(
      (join) => `SELECT s.city, sum(o.amount) AS total FROM orders o ${join} shops s ON s.id = o.shop GROUP BY ALL`
    )
  },
  {
    ...view('converted'),
    inputs: ['orders', 'rates'],
    selects: ['JOIN', 'LEFT JOIN'].map(
      (join) => `SELECT o.shop, count(*) AS n, sum(o.amount * r.rate) AS total
        FROM orders o ASOF ${join} rates r ON o.shop = r.shop AND o.t >= r.t GROUP BY ALL`
    )
  },
  {
    ...view('balances'),
    inputs: ['payments'],
    selects: ['SELECT account, count(*) AS n, sum(amount) AS total FROM payments GROUP BY account']
  },
  {
    ...view('teams'),
    inputs: ['members'],
    selects: ['min', 'max'].map(
      (pick) => `SELECT team, count(*) AS n, ${pick}(bio) AS bio FROM latest(members) GROUP BY ALL`
    ),
    plain: (select) => select.replace('latest(members)', 'members')
  },
  {
    ...view('neighbors', "WITH (refresh = '1s')"),
    inputs: ['shops'],
    selects: ['lag', 'lead'].map((step) => `SELECT id, ${step}(city) OVER (ORDER BY id) AS other FROM shops`)
  },
  {
    name: 'first_orders',
    head: 'STREAM first_orders',
    inputs: ['orders'],
    selects: ['id % 300', '(id % 300) + 0'].map((number) => `SELECT DISTINCT ${number} AS number FROM orders`)
  }
]
