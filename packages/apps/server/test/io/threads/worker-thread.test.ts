import { expect, test } from '@jest/globals'
import { buildRecordBatch } from '@gregor/protocol'
import type { PreparationTask, PreparedBatch } from '../../../src/io/threads/batch-preparer.ts'
import { WorkerThread } from '../../../src/io/threads/worker-thread.ts'

test('a worker thread handles a message that arrives just as its idle timeout expires', async () => {
  const entry = new URL('../../../dist/io/threads/batch-worker.js', import.meta.url)
  const thread = new WorkerThread<PreparationTask, PreparedBatch>(entry, 1)
  const rules = { needsKeys: false, timestamps: undefined, compression: undefined }
  const responses: boolean[] = []
  for (let pauseMs = 0; pauseMs < 6; pauseMs++) {
    const records = [{ key: null, value: null, timestamp: 1 }]
    const task = { batch: new Uint8Array(buildRecordBatch({ records })), rules, unpackedBytesMax: 1000 }
    responses.push((await thread.ask(task, [task.batch.buffer])).ok)
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }
  expect(responses).toEqual(Array(6).fill(true))
  await thread.close()
})
