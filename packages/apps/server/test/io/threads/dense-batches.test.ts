import { spawnSync } from 'node:child_process'
import { buildRecordBatch, CompressionCodec, type NewRecord } from '@gregor/protocol'
import { expect, test } from '@jest/globals'

const logPackage = new URL('../../../../../broker/log/dist/index.js', import.meta.url).href

/** Runs a script on a batch in a heap that is too small for one object per record or header. */
function inSmallHeap(records: readonly NewRecord[], script: string): string {
  const start = `import * as log from '${logPackage}'; import fs from 'node:fs'; const batch = fs.readFileSync(0);`
  const input = buildRecordBatch({ records, compression: CompressionCodec.GZIP })
  const flags = ['--max-old-space-size=32', '--input-type=module', '--eval', start + script]
  const { stdout, stderr } = spawnSync(process.execPath, flags, { input, encoding: 'utf8' })
  return stdout.trim() || stderr
}

test('a lookup by time builds no headers', () => {
  const headers = Array.from({ length: 1_000_000 }, () => ({ key: '', value: null }))
  const records = [1, 2].map((timestamp) => ({ key: null, value: null, timestamp, headers }))
  expect(inSmallHeap(records, 'console.log(log.firstRecord(batch, 0, (time) => time === 2).offset)')).toBe('1')
})

test('compaction keeps no object per record', () => {
  const records = Array.from({ length: 500_000 }, (_, at) => ({
    key: Buffer.from(String(at % 400_000)),
    value: null,
    timestamp: 1
  }))
  const script = `
    const pass = new log.CompactionPass({
      fromOffset: 0, endOffset: 500000, keyBytesMax: 64 << 20, unpackedBytesMax: 64 << 20, secret: [1, 2, 3, 4], nowMs: 1000, purgeLimit: Infinity,
      deleteRetentionMs: 1000, aborted: new Uint8Array(), producers: new Float64Array()
    })
    pass.noteKeys(batch)
    const countAt = 57
    console.log(Buffer.from(pass.clean(batch).value.left).readInt32BE(countAt))`
  expect(inSmallHeap(records, script)).toBe('400000')
})
