import { getHeapStatistics } from 'node:v8'
import { parentPort } from 'node:worker_threads'
import { ok } from '@gregor/base'
import { crcOf, prepareBatch, prepareZstd } from '@gregor/protocol'
import type { PreparedBatch, PreparationTask } from './batch-preparer.ts'
import { garbageCollector } from '../../tuning/io/garbage-collector.ts'

/** How much memory the buffers of finished batches may occupy. Left to itself, V8 lets them pile up much higher. */
const GARBAGE_BYTES_MAX = 16 * 1024 * 1024

/** The worker of `BatchPreparer`. It handles one batch at a time and responds in order. */
const port = parentPort!
const collect = garbageCollector()
let liveBytes = 0

// Messages are queued until there is a listener. (A top-level await would not work in a CommonJS file.)
void prepareZstd().then(() => port.on('message', handle))

function handle(task: PreparationTask): void {
  prepare(task)
  if (bufferBytes() - liveBytes < GARBAGE_BYTES_MAX) return
  freeGarbage()
  // Node frees the buffers of native libraries only in a later turn of the event loop.
  port.off('message', handle)
  setImmediate(() => port.on('message', handle))
}

function prepare({ batch, rules, unpackedBytesMax }: PreparationTask): void {
  const given = Buffer.from(batch.buffer)
  const crc = crcOf(given)
  const prepared = prepareBatch(given, rules, unpackedBytesMax)
  if (!prepared.ok) return port.postMessage(prepared satisfies PreparedBatch)
  if (prepared.value === given && crcOf(given) === crc) return port.postMessage(ok(undefined) satisfies PreparedBatch)
  // Copy the result, because small buffers use pooled memory that cannot be transferred.
  const value = new Uint8Array(prepared.value)
  port.postMessage(ok(value) satisfies PreparedBatch, [value.buffer])
}

/** V8 frees buffers on a background thread, and the next collection waits for that thread. */
function freeGarbage(): void {
  collect({ type: 'minor' })
  collect({ type: 'minor' })
  if (bufferBytes() - liveBytes < GARBAGE_BYTES_MAX / 2) return
  collect()
  collect({ type: 'minor' })
  liveBytes = bufferBytes()
}

const bufferBytes = (): number => getHeapStatistics().external_memory
