import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { batchOf } from '../batches.mjs'
import { connectToLeader, createTopic } from '../topics.mjs'
import { encodeProduce, sendProduce } from '../produce.mjs'

const EVERY_MS = 50
const RETRY_MS = 10
/** One partition per broker, so that a stall on any broker is noticed. */
const PARTITIONS = 3

/**
 * Starts a producer that sends a record to a dedicated topic every 50 ms. It cycles through the partitions without
 * waiting for responses. It runs in a worker thread, so that other work in this process does not delay it. `slowestMs`
 * returns the worst latency since the previous call, including records that are still unacknowledged.
 */
export async function startQuietProducer(cluster) {
  const topic = await createTopic(cluster, { name: 'quiet', partitions: PARTITIONS })
  const worker = new Worker(new URL(import.meta.url), { workerData: { ports: cluster.ports, topic } })
  // A worker error is reported to the next caller, if there is one.
  const failed = once(worker, 'error').then(([error]) => Promise.reject(error))
  failed.catch(() => {})
  return {
    slowestMs: async () => {
      worker.postMessage('slowest', [])
      const [slowest] = await Promise.race([once(worker, 'message'), failed])
      return slowest
    },
    stop: () => worker.terminate()
  }
}

if (!isMainThread) await produceQuietly(workerData)

async function produceQuietly({ ports, topic }) {
  const { records } = batchOf(100, 1)
  const connections = new Map()
  const waiting = new Set()
  let slowest = 0
  parentPort.on('message', () => {
    const now = performance.now()
    for (const since of waiting) slowest = Math.max(slowest, now - since.at)
    parentPort.postMessage(slowest, [])
    slowest = 0
  })
  const send = async (partition) => {
    const since = { at: performance.now() }
    waiting.add(since)
    const request = encodeProduce(topic.topicId, [{ index: partition, records }])
    for (;;) {
      try {
        if (!connections.has(partition)) connections.set(partition, connectToLeader(ports, topic, partition))
        await sendProduce(await connections.get(partition), request)
        break
      } catch {
        connections.delete(partition)
        await pause(RETRY_MS)
      }
    }
    waiting.delete(since)
    slowest = Math.max(slowest, performance.now() - since.at)
  }
  let next = 0
  setInterval(() => void send(next++ % PARTITIONS), EVERY_MS)
}
