// A job that writes 0, 1, 2 … exactly once to both an output topic and its state topic. Its committed offset is the
// next number.
import { fetchCommitted, Producer, retry } from '@gregor/client'
import { serveJob } from '@gregor/jobs/child'

/** macOS adds the first of these variables, and every child inherits the others if its broker has them. */
const harmless =
  /^(?:__CF.*|NODE_EXTRA_CA_CERTS|NODE_USE_SYSTEM_CA|SSL_CERT_(?:DIR|FILE)|LD_LIBRARY_PATH|MIMALLOC_EAGER_COMMIT)$/

serveJob(async (context) => {
  const { job, groupId, stateTopic, transactionalId, cluster, stopping } = context
  const { output, allocates } = job.config
  const place = { topic: output, partition: 0 }
  const producer = new Producer(context, { transaction: { transactionalId } })
  await Promise.all([context.createStateTopic(), producer.initTransactions()])
  let next = await retry(context, committed, { retryIf: () => true })
  const kept = []
  while (!stopping.aborted) {
    if (allocates) kept.push(Buffer.alloc(32 << 20, 1))
    const record = { key: Buffer.from('n'), value: Buffer.from(String(next++)), timestamp: Date.now() }
    producer.beginTransaction()
    for (const topic of [output, stateTopic]) producer.append(topic, 0, record)
    await producer.flush()
    await producer.sendOffsets(groupId, [{ ...place, offset: next }])
    // Most faults should hit an open transaction.
    await context.pause(100)
    await producer.commitTransaction()
    const environment = Object.keys(process.env).filter((name) => !harmless.test(name))
    context.report({ phase: 'running', details: { next, pid: process.pid, environment: environment.join() } })
  }

  async function committed() {
    const coordinator = await cluster.coordinator(groupId, context.pause)
    const { errorCode, offsets } = await fetchCommitted(coordinator, groupId, { partitions: [place] })
    if (errorCode !== 0) throw new Error(`the offsets cannot be read (error ${errorCode})`)
    return Math.max(0, offsets[0]?.offset ?? 0)
  }
})
