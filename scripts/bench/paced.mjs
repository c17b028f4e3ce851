import { randomInt } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { batchOf, batchOfCount } from './batches.mjs'
import { openConnection } from './connection.mjs'
import { encodeProduce, REQUESTS_AHEAD, sendProduce } from './produce.mjs'

/**
 * Opens `clients` producers that do not linger. Each producer has a connection to every leader. `write(records, rate)`
 * sends `rate` records per second to random partitions. It returns the latencies in milliseconds, sorted. Latency is
 * measured from when a record is due, so it includes any wait in the client. For example, Node's timers add up to 1 ms.
 */
export async function openPacedProducers({ topicId, partitions, byLeader }, { clients, recordBytes }) {
  const countMax = batchOf(recordBytes).count
  const batches = Array.from({ length: countMax }, (_, index) => batchOfCount(recordBytes, index + 1))
  const connections = []
  /** The sender for each client and partition. */
  const senders = Array.from({ length: clients }, () => [])
  for (const byPartition of senders) {
    for (const [port, led] of byLeader) {
      const sender = { connection: await openConnection(port), queues: new Map(), inFlight: 0 }
      connections.push(sender.connection)
      for (const partition of led) byPartition[partition] = sender
    }
  }

  async function write(records, rate) {
    const latenciesMs = []
    const drains = []
    let failure
    /** Sends requests until the sender's queues are empty. Each queue holds the due times of a partition's records. */
    const drain = async (sender) => {
      sender.inFlight++
      while (sender.queues.size > 0) {
        const dueTimes = []
        const partitionData = []
        for (const [index, queue] of sender.queues) {
          const taken = queue.splice(0, countMax)
          if (queue.length === 0) sender.queues.delete(index)
          dueTimes.push(...taken)
          partitionData.push({ index, records: batches[taken.length - 1] })
        }
        await sendProduce(sender.connection, encodeProduce(topicId, partitionData))
        const nowMs = performance.now()
        for (const dueMs of dueTimes) latenciesMs.push(nowMs - dueMs)
      }
      sender.inFlight--
    }
    const startMs = performance.now()
    const dueMsOf = (record) => startMs + (record * 1000) / rate
    for (let next = 0; next < records;) {
      await pause(Math.max(1, dueMsOf(next) - performance.now()))
      if (failure !== undefined) break
      const ready = new Set()
      for (const nowMs = performance.now(); next < records && dueMsOf(next) <= nowMs; next++) {
        const partition = randomInt(partitions)
        const sender = senders[next % clients][partition]
        if (!sender.queues.has(partition)) sender.queues.set(partition, [])
        sender.queues.get(partition).push(dueMsOf(next))
        ready.add(sender)
      }
      for (const sender of ready) {
        if (sender.inFlight < REQUESTS_AHEAD) drains.push(drain(sender).catch((error) => (failure ??= error)))
      }
    }
    await Promise.all(drains)
    if (failure !== undefined) throw failure
    return Float64Array.from(latenciesMs).sort()
  }

  return { write, close: () => connections.forEach((connection) => connection.close()) }
}
