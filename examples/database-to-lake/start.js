import { setTimeout as pause } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import pg from 'pg'
import { createPipeline } from './pipeline.js'

const database = new pg.Client(process.env.DATABASE_URL ?? 'postgres://shop:example-password@127.0.0.1:5432/shop')
const rowsOf = async (sql) => (await database.query(sql)).rows
const secondTable = () => rowsOf('SELECT country, purchases, cents FROM country_revenue ORDER BY country')

const someCountry = "(ARRAY['BR', 'DE', 'IN', 'JP', 'US'])[1 + floor(random() * 5)]"
const somePurchase = '(SELECT id FROM purchases ORDER BY random() LIMIT 1)'
const change = () =>
  database.query(`
    INSERT INTO purchases (country, cents) SELECT ${someCountry}, random() * 10000 FROM generate_series(1, 5);
    UPDATE purchases SET country = ${someCountry} WHERE id = ${somePurchase};
    DELETE FROM purchases WHERE id = ${somePurchase}`)

await database.connect()
await database.query(`
  CREATE TABLE IF NOT EXISTS purchases (id serial PRIMARY KEY, country text NOT NULL, cents integer NOT NULL);
  CREATE TABLE IF NOT EXISTS country_revenue (country text PRIMARY KEY, purchases bigint, cents bigint)`)
await change()
const { port, user, password } = database
const host = process.env.DATABASE_HOST_FOR_BROKERS ?? 'postgres'
await createPipeline({ host, port: String(port), user, password, database: database.database })

const stop = new AbortController()
process.on('SIGINT', () => stop.abort())
while (!stop.signal.aborted) {
  await change()
  await pause(1000)
  const rows = await secondTable()
  console.log(rows.map(({ country, cents }) => `${country} ${(cents / 100).toFixed(2).padStart(9)}`).join('   '))
}

const expected = await rowsOf(
  'SELECT country, count(*) AS purchases, sum(cents) AS cents FROM purchases GROUP BY country ORDER BY country'
)
for (let attempt = 0; !isDeepStrictEqual(await secondTable(), expected); attempt++) {
  if (attempt === 150) throw new Error('The second table has not caught up. Run: gregor doctor')
  await pause(200)
}
console.log('The second table equals the same query in Postgres.')
await database.end()
