// `npm run bench -- streams` compares streams groups (KIP-1071) on three Gregor brokers and on three brokers of Apache
// Kafka 4.4, both with the default group settings. It also times the assignor. It needs the tools of the interop suite:
//   eval "$(scripts/install/interop.sh)"
//   npm run bench -- streams [--rounds 3]
import { parseArgs } from 'node:util'
import { StreamsGroupDescribeApi } from '../../../packages/shared/protocol/dist/messages/streams-group-describe.js'
import { batchOfCount } from '../batches.mjs'
import { withConnection } from '../connection.mjs'
import { eventually } from '../eventually.mjs'
import { useKafka44 } from '../kafka/clients.mjs'
import { systems } from '../kafka/systems.mjs'
import { Table } from '../kafka/table.mjs'
import { machine } from '../machine.mjs'
import { encodeProduce, sendProduce } from '../produce.mjs'
import { createTopic, isInSync, leadersOf } from '../topics.mjs'
import { assignmentTimes } from './assignment.mjs'
import { startHost } from './host.mjs'

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } })
console.log(`${assignmentTimes()}\n`)
useKafka44()
const startInstance = startHost()
const table = new Table()
const clusters = {}
try {
  for (const name of ['kafka', 'gregor']) {
    console.error(`Warming up ${name} …`)
    clusters[name] = await systems[name]({})
    await eventually(() => createTopic(clusters[name], { name: 'ready' }))
    await (await firstRecord(clusters[name], 'warm-up')).instance.close()
  }
  for (let round = 1; round <= Number(values.rounds); round++) {
    console.error(`Round ${round} of ${values.rounds} …`)
    // The order alternates, because a machine's speed drifts.
    for (const name of round % 2 === 1 ? ['kafka', 'gregor'] : ['gregor', 'kafka'])
      table.add(name, await measure(clusters[name], `words${round}`))
  }
} finally {
  await Promise.all(Object.values(clusters).map((cluster) => cluster.discard()))
}
console.log(`${table.text()}\n\n${JSON.stringify(machine())}`)
process.exit(0)

async function measure(cluster, application) {
  const { instance, firstMs } = await firstRecord(cluster, application)
  const second = await startInstance(cluster, application, 'second')
  // On Gregor, a group is already stable while its tasks warm up, so the group state does not show whether the tasks
  // have moved.
  await eventually(async () => {
    const [left, right] = await Promise.all([instance.status(), second.status()])
    return left.active.length === right.active.length
  })
  const coordinator = await eventuallyStable(cluster, application)
  const failoverMs = await timed(async () => {
    await cluster.endOne(coordinator, 'SIGKILL')
    await eventuallyStable(cluster, application)
  })
  await Promise.all([instance.close(), second.close(), cluster.startOne(coordinator)])
  await eventually(() => isInSync(cluster, { name: '__consumer_offsets' }))
  return {
    'from the start of a new application to its first processed record, ms': firstMs,
    'from killing the coordinator to a stable group, ms': failoverMs
  }
}

async function firstRecord(cluster, application) {
  await createTopic(cluster, { name: `${application}.counts` })
  const lines = await createTopic(cluster, { name: `${application}.lines` })
  for (const { port, partition } of leadersOf(lines)) {
    const request = encodeProduce(lines.topicId, [{ index: partition, records: batchOfCount(10, 1) }])
    await withConnection(port, (connection) => sendProduce(connection, request))
  }
  let instance
  const firstMs = await timed(async () => {
    instance = await startInstance(cluster, application, 'first')
    await eventually(async () => (await instance.status()).lines > 0)
  })
  return { instance, firstMs }
}

async function eventuallyStable(cluster, application) {
  let coordinator
  await eventually(async () => (coordinator = await stableAt(cluster, application, 2)))
  return coordinator
}

/** Returns the id of the coordinator if the group is stable and has `memberCount` members. */
async function stableAt({ ports }, application, memberCount) {
  const request = { groupIds: [application], includeAuthorizedOperations: false }
  for (const [index, port] of ports.entries()) {
    const describe = (connection) => connection.request(StreamsGroupDescribeApi, 0, request)
    const group = (await withConnection(port, describe).catch(() => undefined))?.groups[0]
    if (group?.groupState === 'Stable' && group.members.length === memberCount) return index + 1
  }
  return undefined
}

async function timed(work) {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}
