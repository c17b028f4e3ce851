import { parentPort } from 'node:worker_threads'
import { prepareBatch, prepareZstd } from '@gregor/protocol'
import type { PreparedBatch, PreparationTask } from './batch-preparer.ts'

/** The worker of `BatchPreparer`: handles one batch after the other, and answers in order. */
const port = parentPort!

// Messages are queued until there is a listener. (A top-level await would not work in a CommonJS file.)
void prepareZstd().then(() => port.on('message', prepare))

function prepare({ batch, rules, unpackedBytesMax }: PreparationTask): void {
  const prepared = prepareBatch(Buffer.from(batch.buffer), rules, unpackedBytesMax)
  if (!prepared.ok) return port.postMessage(prepared satisfies PreparedBatch)
  // Copied, because small buffers share their memory, which cannot be transferred.
  const value = new Uint8Array(prepared.value)
  port.postMessage({ ok: true, value } satisfies PreparedBatch, [value.buffer])
}
