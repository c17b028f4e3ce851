// Generates deploy/grafana/dashboards/*.json from scripts/generate/dashboards. With --check, it writes nothing and
// exits with 1 if a file is out of date.
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { broker } from './dashboards/broker.mjs'
import { cluster } from './dashboards/cluster.mjs'
import { group } from './dashboards/group.mjs'
import { link } from './dashboards/link.mjs'
import { query } from './dashboards/query.mjs'
import { queue } from './dashboards/queue.mjs'
import { raftQuorum } from './dashboards/raft.mjs'
import { replication } from './dashboards/replication.mjs'
import { topic } from './dashboards/topic.mjs'

const directory = fileURLToPath(new URL('../../deploy/grafana/dashboards/', import.meta.url))
const check = process.argv.includes('--check')
let stale = 0
for (const dashboard of [broker, cluster, group, link, query, queue, raftQuorum, replication, topic]) {
  const name = `${dashboard.uid.replace('gregor-', '')}.json`
  const text = `${JSON.stringify(dashboard, null, 1)}\n`
  if (!check) writeFileSync(`${directory}${name}`, text)
  else if (readFileSync(`${directory}${name}`, 'utf8') !== text) {
    console.error(
      `deploy/grafana/dashboards/${name} is not what scripts/generate/dashboards says: run npm run generate -- dashboards`
    )
    stale++
  }
}
process.exit(stale === 0 ? 0 : 1)
