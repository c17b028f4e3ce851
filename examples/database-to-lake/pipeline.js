// Creates the connectors and the view. Each request can be repeated, so the example can be started again.
const gregor = process.env.GREGOR_URL ?? 'http://127.0.0.1:9644'

async function putConnector(name, config) {
  const response = await fetch(`${gregor}/connect/connectors/${name}/config`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(config)
  })
  if (!response.ok) throw new Error(`Cannot create ${name}: ${(await response.json()).message}`)
}

/** Returns the rows of the result, or the error. */
async function sql(statement) {
  const response = await fetch(`${gregor}/v1/sql`, { method: 'POST', body: statement })
  const lines = (await response.text()).trim().split('\n').map(JSON.parse)
  return { rows: lines.filter((line) => line.row), error: lines.at(-1).error }
}

export async function createPipeline({ host, port, user, password, database }) {
  await putConnector('purchases', {
    'connector.class': 'postgres-source',
    'database.hostname': host,
    'database.port': port,
    'database.user': user,
    'database.password': password,
    'database.dbname': database,
    'topic.prefix': 'shop',
    'table.include.list': 'public.purchases'
  })

  // The view takes its columns from the first records.
  for (let attempt = 0; (await sql('FROM "shop.public.purchases" LIMIT 1')).rows.length === 0; attempt++) {
    if (attempt === 120) throw new Error('No purchase has arrived. Run: gregor connectors describe purchases')
    await new Promise((resolve) => setTimeout(resolve, 500))
  }
  // `latest` turns the changes into the table's current rows.
  const { error } = await sql(`CREATE MATERIALIZED VIEW IF NOT EXISTS country_revenue AS
    SELECT country, count(*) AS purchases, sum(cents)::BIGINT AS cents
    FROM latest("shop.public.purchases") GROUP BY country`)
  if (error) throw new Error(`Cannot create the view: ${error.message}`)

  await putConnector('revenue-table', {
    'connector.class': 'database-sink',
    topics: 'country_revenue',
    'connection.url': `jdbc:postgresql://${host}:${port}/${database}`,
    'connection.user': user,
    'connection.password': password,
    'insert.mode': 'upsert',
    'pk.mode': 'record_key',
    'pk.fields': 'country',
    'delete.enabled': 'true'
  })
  await putConnector('revenue-lake', {
    'connector.class': 'file-sink',
    topics: 'country_revenue',
    // This is the first directory of connect.file.roots.
    directory: '.',
    'local.shared': 'true',
    format: 'parquet',
    'partition.by': 'day',
    'behavior.on.null.values': 'ignore',
    // The default is ten minutes.
    'file.max.age.ms': '5000'
  })
}
