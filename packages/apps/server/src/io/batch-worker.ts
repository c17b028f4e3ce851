import { parentPort } from 'node:worker_threads'
import { prepareBatch, prepareZstd } from '@gregor/protocol'
import type { PreparedBatch, PreparationTask } from './batch-preparer.ts'

/** The worker of `BatchPreparer`. It handles one batch at a time and responds in order. */
const port = parentPort!

// Messages are queued until there is a listener. (A top-level await would not work in a CommonJS file.)
void prepareZstd().then(() => port.on('message', prepare))

function prepare({ batch, rules, unpackedBytesMax }: PreparationTask): void {
  const prepared = prepareBatch(Buffer.from(batch.buffer), rules, unpackedBytesMax)
  if (!prepared.ok) return port.postMessage(prepared satisfies PreparedBatch)
  // Copy the result, because small buffers use pooled memory that cannot be transferred.
  const value = new Uint8Array(prepared.value)
  port.postMessage({ ok: true, value } satisfies PreparedBatch, [value.buffer])
}
