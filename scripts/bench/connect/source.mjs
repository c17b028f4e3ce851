// Each engine reads its own copy of a table. The snapshot time includes connector startup. The snapshot also serves as
// the warm-up for the change streaming phase. Each comparison gets a new worker, because a JVM holds on to memory that
// it has allocated.
import { startKafkaConnect } from '../../tools/kafka-connect.mjs'
import { startCluster } from '../cluster.mjs'
import { rounded } from '../measured.mjs'
import { freePorts } from '../ports.mjs'
import { clientContext } from '../sql/clients.mjs'
import { createTopic, deleteTopic } from '../topics.mjs'
import { call, committedEnd, connectUrl, measure, startOnGregor } from './connectors.mjs'

/** The same heap and garbage collector settings as in Kafka's connect-distributed.sh. */
const javaOptions = ['-Xms256M', '-Xmx2G', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20']

const engines = {
  async gregor(cluster, name, config) {
    const pid = await startOnGregor(cluster, name, config)
    return { pid, stop: () => call(connectUrl(cluster), 'DELETE', `/connectors/${name}`) }
  },
  async debezium(cluster, name, config) {
    const topics = ['config', 'offset', 'status'].map((kind) => [`${kind}.storage.topic`, `${name}-${kind}`])
    const settings = { 'group.id': name, ...Object.fromEntries(topics) }
    const worker = await startKafkaConnect(freePorts, `127.0.0.1:${cluster.ports[0]}`, { javaOptions, settings })
    await call(worker.url, 'POST', '/connectors', { name, config })
    return { pid: worker.pid, stop: () => worker.dispose() }
  }
}

export async function source({ database, records, node }) {
  const cluster = await startCluster({ brokers: 1, node })
  const context = clientContext(cluster)
  const run = async (engine, hasSchemas) => {
    const table = `${engine}_${hasSchemas ? 'schemas' : 'plain'}`
    const name = `${table}.public.${table}`
    await database.createTable(table)
    await database.insert(table, records)
    const topic = await createTopic(cluster, { name, partitions: 1, replicas: 1 })
    const { pid, stop } = await engines[engine](cluster, table, database.sourceConfig(table, { hasSchemas }))
    const hasReached = (count) => async () => (await committedEnd(context, name)) >= Math.round(count)
    const snapshot = await measure(pid, records, { isDone: hasReached(records) })
    await database.insert(table, records / 10)
    await measure(pid, records, { isDone: hasReached(1.1 * records) })
    const prepare = () => database.insert(table, records)
    const changes = await measure(pid, records, { prepare, isDone: hasReached(2.1 * records) })
    await stop()
    await deleteTopic(cluster, topic)
    return { snapshot, changes }
  }
  try {
    console.log('\nEach cell has the figures of Gregor and Debezium, and their ratio.\n')
    console.log('| Postgres source | records a second | CPU time a record, µs | peak memory, MB |\n|---|--:|--:|--:|')
    for (const hasSchemas of [false, true]) {
      const [ours, theirs] = [await run('gregor', hasSchemas), await run('debezium', hasSchemas)]
      for (const phase of ['snapshot', 'changes']) {
        const cells = ['rate', 'micros', 'peakMb'].map((figure) => {
          const [a, b] = [ours[phase][figure], theirs[phase][figure]]
          return [a, b, a / b].map((value) => rounded(value)).join(' / ')
        })
        console.log(`| ${phase}, ${hasSchemas ? 'with' : 'without'} schemas | ${cells.join(' | ')} |`)
      }
    }
  } finally {
    await cluster.stop()
  }
}
