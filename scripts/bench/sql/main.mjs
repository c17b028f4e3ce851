// `npm run bench -- sql` measures queries over topics, and compares continuous queries with Flink SQL. It installs
// Flink, which needs JDK 17, Maven and Python, and it prints Markdown tables.
//   npm run bench -- sql [--only NAME,…] [--records 700000] [--seconds 10] [--keys 100000]
// The names are those of the shapes in shapes.mjs, and:
//   scan        the records per second that a one-time query reads
//   latency     the time from writing a record to reading its committed result, at 20,000 records a second
//   producers   the p99 latency of producers, with and without a running query
//   failover    the time without results after the broker that runs a view is killed
import { parseArgs } from 'node:util'
import { fastNode } from '../../fast-node.mjs'
import { machine } from '../machine.mjs'
import { compareShapes } from './cost.mjs'
import { liveParts, measureLive } from './live.mjs'
import { shapes } from './shapes.mjs'

const names = [...Object.keys(shapes), ...liveParts]
const { values } = parseArgs({
  options: {
    only: { type: 'string', default: names.join() },
    records: { type: 'string', default: '700000' },
    seconds: { type: 'string', default: '10' },
    keys: { type: 'string', default: '100000' }
  }
})
const only = values.only.split(',')
const unknown = only.filter((name) => !names.includes(name))
if (unknown.length > 0) throw new Error(`unknown part ${unknown.join(', ')}; valid parts are ${names.join(', ')}`)
const sizes = { records: Number(values.records), seconds: Number(values.seconds), keys: Number(values.keys) }
const node = fastNode()

console.log(JSON.stringify(machine()))
const chosenShapes = only.filter((name) => name in shapes)
const chosenParts = only.filter((name) => liveParts.includes(name))
if (chosenShapes.length > 0) await compareShapes(chosenShapes, { ...sizes, node })
if (chosenParts.length > 0) await measureLive(chosenParts, { ...sizes, node })
process.exit(0)
