import pg from 'pg'
import { startPostgres } from '../../tools/postgres.mjs'
import { freePorts } from '../ports.mjs'

const ROWS_PER_TRANSACTION = 100

/** Starts Postgres. Each benchmark table has seven columns and about 100 bytes per row. */
export async function openDatabase() {
  const server = await startPostgres(freePorts)
  const { host, port, user, password, database } = server
  const client = new pg.Client({ host, port, user, password, database })
  await client.connect()
  const query = async (sql) => (await client.query(sql)).rows
  return {
    query,
    createTable: (table) =>
      query(`CREATE TABLE ${table} (id bigserial PRIMARY KEY, customer integer, email text, amount numeric(12, 2),
        paid boolean, placed timestamp, note text)`),
    insert: (table, count) =>
      query(`DO $$ BEGIN FOR lowest IN 1..${count} BY ${ROWS_PER_TRANSACTION} LOOP
        INSERT INTO ${table} (customer, email, amount, paid, placed, note)
          SELECT n % 1000, 'user' || n || '@example.com', n / 100.0, n % 2 = 0, now(), md5(n::text)
          FROM generate_series(lowest, least(lowest + ${ROWS_PER_TRANSACTION - 1}, ${count})) AS n;
        COMMIT; END LOOP; END $$`),
    /** Both Gregor and Kafka Connect accept this config. The topic is TABLE.public.TABLE. */
    sourceConfig: (table, { hasSchemas }) => ({
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'plugin.name': 'pgoutput',
      'database.hostname': host,
      'database.port': String(port),
      'database.user': user,
      'database.password': password,
      'database.dbname': database,
      'topic.prefix': table,
      'slot.name': table,
      'publication.name': table,
      'publication.autocreate.mode': 'filtered',
      'table.include.list': `public.${table}`,
      'decimal.handling.mode': 'string',
      ...Object.fromEntries(
        ['key', 'value'].flatMap((side) => [
          [`${side}.converter`, 'org.apache.kafka.connect.json.JsonConverter'],
          [`${side}.converter.schemas.enable`, String(hasSchemas)]
        ])
      )
    }),
    sinkLogin: {
      'connection.url': `jdbc:postgresql://${host}:${port}/${database}`,
      'connection.user': user,
      'connection.password': password
    },
    close: () => client.end().then(() => server.dispose())
  }
}
