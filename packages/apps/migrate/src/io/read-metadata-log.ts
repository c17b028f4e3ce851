import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { asError } from '@gregor/base'
import { LOG_SUFFIX, offsetFileName, parseOffsetFileName } from '@gregor/log'
import { readBatchHeader } from '@gregor/protocol'
import type { KafkaImage } from '../kafka/kafka-image.ts'
import { MetadataReplay } from '../kafka/replay.ts'
import { KAFKA_METADATA_DIRECTORY } from '../marker.ts'
import type { KafkaState } from '../plan/found.ts'
import { MigrationRefused, refuse, restartKafka } from '../refusal.ts'
import { scanFile } from './scan-file.ts'

export interface KafkaMetadata {
  readonly image: KafkaImage
  readonly position: { readonly epoch: number; readonly endOffset: number }
  /** The last file that contains batches, and the timestamp of its last batch. */
  readonly lastWrite: { readonly path: string; readonly timestampMs: number } | undefined
}

const snapshotName = /^(\d{20})-(\d{10})\.checkpoint$/

/**
 * Reads the newest snapshot and the log that follows it. Throws if any data is incomplete or missing, because there is
 * no way to tell which records were lost. A partially written last batch is tolerated only if Kafka is still running.
 */
export async function readMetadataLog(metadataDir: string, state: KafkaState): Promise<KafkaMetadata> {
  const directory = join(metadataDir, KAFKA_METADATA_DIRECTORY)
  const names = (await readdir(directory)).toSorted()
  const replay = new MetadataReplay()
  const [snapshot, end = 0, epoch = 0] =
    snapshotName.exec(names.findLast((name) => snapshotName.test(name)) ?? '') ?? []
  if (snapshot !== undefined) {
    await readFile(join(directory, snapshot), { mayBeTorn: false }, (buffer, at) => replay.batch(buffer, at))
    if (!replay.hasSeenFooter) damaged(`${join(directory, snapshot)} is truncated`)
  }
  let position = { epoch: Number(epoch), endOffset: Number(end) }
  let lastWrite: KafkaMetadata['lastWrite']
  const bases = names.flatMap((name) => parseOffsetFileName(name, LOG_SUFFIX) ?? [])
  for (const base of bases.filter((_, index) => (bases[index + 1] ?? Infinity) > Number(end))) {
    const path = join(directory, offsetFileName(base, LOG_SUFFIX))
    const mayBeTorn = state === 'running' && base === bases.at(-1)
    await readFile(path, { mayBeTorn }, (buffer, at) => {
      const { baseOffset, lastOffset, leaderEpoch, maxTimestamp } = readBatchHeader(buffer, at)
      lastWrite = { path, timestampMs: maxTimestamp }
      if (lastOffset < position.endOffset) return
      if (baseOffset > position.endOffset)
        damaged(`offsets ${position.endOffset} to ${baseOffset - 1} are missing in ${directory}`)
      replay.batch(buffer, at, position.endOffset)
      position = { epoch: leaderEpoch, endOffset: lastOffset + 1 }
    })
  }
  if (position.endOffset === 0) refuse(`Kafka's metadata log in ${directory} is empty. ${restartKafka}`)
  return { image: replay.image, position, lastWrite }
}

async function readFile(
  path: string,
  { mayBeTorn }: { readonly mayBeTorn: boolean },
  onBatch: (buffer: Buffer, at: number) => void
): Promise<void> {
  const tornAt = await scanFile(path, 0, (buffer, at) => {
    try {
      onBatch(buffer, at)
    } catch (error) {
      if (error instanceof MigrationRefused) throw error
      damaged(`${path} has a record that cannot be read (${asError(error).message})`)
    }
  })
  if (tornAt !== undefined && !mayBeTorn) damaged(`${path} has no valid batch at byte ${tornAt}`)
}

function damaged(how: string): never {
  return refuse(
    `Kafka's metadata log is truncated or corrupt: ${how}. Kafka can repair it from the other nodes. ${restartKafka}`
  )
}
