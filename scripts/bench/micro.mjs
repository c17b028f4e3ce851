import { Bench } from 'tinybench'
import { LeaderEpoch } from '../../packages/shared/base/dist/index.js'
import {
  buildRecordBatch,
  CompressionCodec,
  crc32c,
  decodeRequestHeader,
  encodeRequest,
  encodeResponse,
  prepareBatch,
  prepareZstd,
  Reader
} from '../../packages/shared/protocol/dist/index.js'
import { FetchApi } from '../../packages/shared/protocol/dist/messages/fetch.js'
import { ProduceApi } from '../../packages/shared/protocol/dist/messages/produce.js'
import { MemoryLog, RaftNode, votersOnly } from '../../packages/shared/raft-ts/dist/index.js'
import { LeaderMessage } from '../../packages/broker/rpc/dist/index.js'
import { batchOf } from './batches.mjs'
import { openLogs, TOPIC_ID } from './logs.mjs'
import { rounded } from './measured.mjs'

const GROUP = 16

/** Measures individual steps of the record paths. Returns the median microseconds per call, by step name. */
export async function runMicro() {
  const { records } = batchOf(100)
  const bench = new Bench({ time: 600, warmupTime: 200 })
  bench.add('CRC-32C of 16 KiB', () => crc32c(records))
  await addChecks(bench)
  addProtocol(bench, records)
  addPushes(bench, records)
  const log = await openLog()
  bench.add(`append ${GROUP} batches of 16 KiB, until durable`, () => appendGroup(log, records))
  bench.add('raft: propose, persist and commit', proposer())
  try {
    await bench.run()
  } finally {
    await log.close()
  }
  return Object.fromEntries(bench.tasks.map(({ name, result }) => [name, rounded(result.latency.p50 * 1000)]))
}

/** The records are JSON of 100 bytes, which the codecs compress to between a fourth and a sixth. */
async function addChecks(bench) {
  await prepareZstd()
  const rules = { needsKeys: false, timestamps: undefined, compression: undefined }
  const order = (index) => {
    const id = Math.imul(index + 1, 0x9e3779b1) >>> 0
    const fields = { order: id % 1e7, customer: `c${id % 99_991}`, status: 'shipped', price: id % 9973, note: 'thanks' }
    return { key: null, value: Buffer.from(JSON.stringify(fields).padEnd(100)), timestamp: index >> 6 }
  }
  for (const [size, length] of Object.entries({ '16 KiB': 149, '1 MB': 9000 })) {
    const records = Array.from({ length }, (_, index) => order(index))
    for (const [name, compression] of Object.entries(CompressionCodec)) {
      const batch = buildRecordBatch({ records, compression })
      bench.add(`check ${size} of records, ${name.toLowerCase()}`, () => prepareBatch(batch, rules, 1 << 20))
    }
  }
}

function addProtocol(bench, records) {
  const partition = (index) => ({ index, records })
  const topicData = [{ name: 'measured', topicId: TOPIC_ID, partitionData: [partition(0), partition(1)] }]
  const message = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData }
  const chunks = encodeRequest(ProduceApi, { correlationId: 1, clientId: 'bench', version: 13, message })
  const frame = Buffer.concat(chunks).subarray(4)
  bench.add('decode a Produce request of two batches', () =>
    ProduceApi.decodeRequest(new Reader(frame, { start: decodeRequestHeader(frame).bodyOffset }), 13)
  )
  const partitions = [0, 1].map((partitionIndex) => ({
    partitionIndex,
    errorCode: 0,
    highWatermark: 1_000_000,
    lastStableOffset: 1_000_000,
    logStartOffset: 0,
    abortedTransactions: null,
    records
  }))
  const response = { throttleTimeMs: 0, errorCode: 0, sessionId: 1, responses: [{ topicId: TOPIC_ID, partitions }] }
  bench.add('encode a Fetch response of two batches', () =>
    encodeResponse(FetchApi, { correlationId: 1, version: 17, message: response })
  )
}

function addPushes(bench, records) {
  const push = [1, 2].map((handle) => ({ handle, session: 1, leaderEpoch: 3, records, highWatermark: 1_000_000 }))
  bench.add('encode two pushes to a follower', () => LeaderMessage.encode({ push }))
  const bytes = LeaderMessage.encode({ push })
  bench.add('decode two pushes from a leader', () => LeaderMessage.decode(bytes))
}

/** Opens one log. Returns the log and a function that waits until all appends are durable. */
async function openLog() {
  const {
    logs: [log],
    close
  } = await openLogs(1)
  let flushed = () => {}
  log.onProgress(() => flushed())
  return {
    append: (records) => log.appendAsLeader(Buffer.from(records), { leaderEpoch: LeaderEpoch(0), origin: 'client' }),
    allFlushed: () =>
      new Promise((resolve) => {
        flushed = () => log.flushedOffset === log.logEndOffset && resolve()
      }),
    close
  }
}

async function appendGroup(log, records) {
  for (let index = 0; index < GROUP; index++) {
    const appended = log.append(records)
    if (!appended.ok) throw new Error(appended.error.message)
  }
  await log.allFlushed()
}

/** Uses a single-node quorum, so that only the local work of a round is measured. */
function proposer() {
  const log = new MemoryLog({ confState: votersOnly([1]) })
  const node = new RaftNode({ id: 1, log, random: () => 0 })
  const data = [Buffer.alloc(200, 1)]
  node.campaign()
  settle(node, log)
  return () => {
    node.propose(data)
    settle(node, log)
  }
}

function settle(node, log) {
  while (node.hasReady()) {
    const ready = node.takeReady()
    log.persist(ready)
    node.persisted({ ready: ready.number })
    for (const { index } of ready.committedEntries) node.applied(index)
  }
}
