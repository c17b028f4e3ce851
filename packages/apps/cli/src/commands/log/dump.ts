import { count, time } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import {
  decodeProducerSnapshot,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  parseOffsetFileName,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX
} from '@gregor/log'
import { CommandError } from '../../errors.ts'
import { table } from '../../format/table.ts'
import { type DumpedFile, readAll } from './dumped-file.ts'
import { dumpOffsetIndex, dumpTimeIndex, dumpTransactionIndex } from './dump-index.ts'
import { dumpSegment } from './dump-segment.ts'
import type { Report } from '../../report.ts'

type Dump = (file: DumpedFile, baseOffset: number, options: { readonly records: boolean }) => Promise<Report>

const dumps: Readonly<Record<string, Dump>> = {
  [LOG_SUFFIX]: (file, _, options) => dumpSegment(file, options),
  [OFFSET_INDEX_SUFFIX]: dumpOffsetIndex,
  [TIME_INDEX_SUFFIX]: dumpTimeIndex,
  [TRANSACTION_INDEX_SUFFIX]: dumpTransactionIndex,
  [SNAPSHOT_SUFFIX]: dumpSnapshot
}

/** The file name is the 20-digit base offset plus an extension that identifies the file type. */
export async function dumpFile(file: DumpedFile, options: { readonly records: boolean }): Promise<Report> {
  try {
    for (const [suffix, dump] of Object.entries(dumps)) {
      if (!file.name.endsWith(suffix)) continue
      return await dump(file, parseOffsetFileName(file.name, suffix) ?? 0, options)
    }
    throw new InvalidInputError(
      `${file.path}: expected a file name that ends in one of ${Object.keys(dumps).join(', ')}`
    )
  } finally {
    await file.file.close()
  }
}

async function dumpSnapshot(file: DumpedFile): Promise<Report> {
  const producers = decodeProducerSnapshot(await readAll(file))
  if (producers === undefined)
    throw new CommandError(
      `${file.path} is not a valid producer snapshot: it is incomplete or damaged, or has a different format version`
    )
  const rows = producers.map(({ producerId, producerEpoch, batches, lastTimestampMs, transactionStartOffset }) => {
    const { lastSequence, lastOffset } = batches.at(-1) ?? {}
    return [producerId, producerEpoch, lastSequence, lastOffset, time(lastTimestampMs), transactionStartOffset]
  })
  const heads = ['producer', 'epoch', 'last sequence', 'last offset', 'last written', 'transaction from']
  return {
    json: { file: file.path, kind: 'producer snapshot', sizeBytes: file.sizeBytes, producers },
    text: `${rows.length === 0 ? '' : `${table(heads, rows)}\n`}${count(producers.length, 'producer')}; the CRC is correct`
  }
}
