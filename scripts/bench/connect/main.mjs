// `npm run bench -- connect` measures the connectors, and compares the Postgres source with Debezium in Kafka Connect.
// It installs Postgres and Kafka Connect, which needs Debian, JDK 17 and Maven, and it prints Markdown tables.
//   npm run bench -- connect [--only NAME,…] [--records 300000]
//   source    the snapshot and the changes of one table, with and without schemas in the JSON
//   sinks     upserts into Postgres, and signed webhooks
//   failover  the time without records after the broker that runs a Postgres source is killed
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { fastNode } from '../../fast-node.mjs'
import { machine } from '../machine.mjs'
import { openDatabase } from './database.mjs'
import { failover } from './failover.mjs'
import { sinks } from './sinks.mjs'
import { source } from './source.mjs'

const parts = { source, sinks, failover }
const names = Object.keys(parts)
const { values } = parseArgs({
  options: { only: { type: 'string', default: names.join() }, records: { type: 'string', default: '300000' } }
})
const only = values.only.split(',')
const unknown = only.filter((name) => !names.includes(name))
if (unknown.length > 0) throw new Error(`unknown part ${unknown.join(', ')}; valid parts are ${names.join(', ')}`)

execFileSync(fileURLToPath(new URL('../../install/connectors.sh', import.meta.url)), { stdio: 'inherit' })
console.log(JSON.stringify(machine()))
const database = await openDatabase()
try {
  for (const name of only) await parts[name]({ database, records: Number(values.records), node: fastNode() })
} finally {
  await database.close()
}
process.exit(0)
