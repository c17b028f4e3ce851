import { printable, sizeText, time } from '@gregor/base/format'
import type { RecoveredTopic } from '@gregor/tier'
import { table } from '../../format/table.ts'

export function partitionsTable(topics: readonly RecoveredTopic[]): string {
  const rows = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition, startOffset, endOffset, bytes, newestMs }) => [
      name,
      partition,
      startOffset,
      endOffset,
      sizeText(bytes),
      time(newestMs ?? -1)
    ])
  )
  return table(['topic', 'partition', 'first offset', 'next offset', 'size', 'newest record'], rows)
}

export const remarkLines = ({ name, remarks }: RecoveredTopic): string[] =>
  remarks.map((remark) => printable(`${name}: ${remark}`))

export const missingTail =
  'any records from the next offset onward: they were not uploaded, and new records will reuse their offsets'
export const missingOffsets =
  'committed group offsets: set them with `gregor groups reset-offsets` before consumers start'

export const missingText = (missing: readonly string[]): string =>
  ['Missing:', ...missing.map((what) => `- ${printable(what)}`)].join('\n')
