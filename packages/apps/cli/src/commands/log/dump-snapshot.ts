import { count, time } from '@gregor/base/format'
import { decodeProducerSnapshot } from '@gregor/log'
import { CommandError } from '../../errors.ts'
import { type DumpedFile, readAll } from './dumped-file.ts'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function dumpSnapshot(file: DumpedFile): Promise<Report> {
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
