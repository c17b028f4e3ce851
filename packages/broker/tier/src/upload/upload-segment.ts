import { Offset, type Timer } from '@gregor/base'
import type { LocalSegment, PartitionLog, SegmentContent } from '@gregor/log'
import { crc32c } from '@gregor/protocol'
import { BucketError } from '@gregor/s3'
import { encodeFooter } from '../core/footer.ts'
import { objectKey, type Stamp, type TierObject } from '../core/object-keys.ts'
import { DamagedBatchError, SegmentSurvey } from '../core/segment-survey.ts'
import type { TierPorts } from '../ports.ts'
import type { RateLimit } from '../rate-limit.ts'

export interface Upload {
  readonly log: PartitionLog
  readonly segment: LocalSegment
  /** Records below this offset are already in the bucket. */
  readonly fromOffset: number
  readonly stamp: Stamp | undefined
  readonly rate: RateLimit
  readonly signal: AbortSignal
}

/**
 * The size of the upload buffer. Apart from the footer, an upload needs no other buffer. The size is large because each
 * chunk wakes up three threads.
 */
const CHUNK_BYTES = 4 * 1024 * 1024
/** How many bytes are verified per event-loop iteration. */
const SURVEY_BYTES = 1024 * 1024
/**
 * An upload is aborted if it goes this long without consuming a chunk. Otherwise, a stalled upload could cause the
 * disks to fill up without anyone noticing (aiven#820).
 */
const STALL_MS = 120_000

/** Uploads a closed segment as one object. The file is read twice, because the checksum must be sent first. */
export async function uploadSegment(ports: TierPorts, upload: Upload): Promise<TierObject> {
  const { log, segment, fromOffset } = upload
  await log.tier.checkBelow(segment.endOffset)
  const content = await log.tier.contentOf(segment.baseOffset)
  const buffer = Buffer.allocUnsafeSlow(Math.min(CHUNK_BYTES, content.sizeBytes))
  const survey = await surveySegment(upload, content, buffer.subarray(0, SURVEY_BYTES))
  const { startPosition = content.sizeBytes } = survey
  const { endOffset } = content
  // The key and the index get the real timestamps, because the object outlives what this replica knows.
  const realMs = (declaredMs: number, to: number): number =>
    Math.max(declaredMs, log.tier.hiddenTimestampMs(fromOffset, to))
  const index = survey.index.map((one) => ({
    ...one,
    timestampBeforeMs: realMs(one.timestampBeforeMs, one.baseOffset)
  }))
  const largestMs = realMs(survey.maxTimestampMs, endOffset)
  const baseOffset = Math.min(fromOffset, index[0]?.baseOffset ?? fromOffset)
  const aborted = await log.tier.abortedBetween(Offset(baseOffset), endOffset)
  const footer = encodeFooter({ ...content, index, aborted })
  const facts = {
    baseOffset,
    endOffset,
    lastEpoch: log.epochForOffset(Offset(endOffset - 1)),
    maxTimestampMs: largestMs >= 0 ? largestMs : segment.createdMs,
    recordBytes: content.sizeBytes - startPosition,
    stamp: upload.stamp
  }
  const key = objectKey(log.identity, facts, Buffer.from(ports.random.bytes(8)).toString('hex'))
  const sizeBytes = facts.recordBytes + footer.length
  await watched(ports, upload.signal, (signal, watch) => {
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let position = startPosition; position < content.sizeBytes;) {
        const chunk = buffer.subarray(0, Math.min(upload.rate.stepBytes, content.sizeBytes - position))
        await watch.excuse(upload.rate.take(chunk.length))
        signal.throwIfAborted()
        await content.read(chunk, position)
        yield chunk
        position += chunk.length
      }
      yield footer
    }
    return ports.bucket.put(key, { sizeBytes, crc32c: crc32c(footer, survey.crc32c), chunks }, { signal })
  })
  return { ...facts, key, sizeBytes }
}

async function surveySegment(
  { log, segment, fromOffset, signal }: Upload,
  content: SegmentContent,
  buffer: Buffer
): Promise<SegmentSurvey> {
  const survey = new SegmentSurvey(segment.baseOffset, fromOffset)
  try {
    while (survey.position < content.sizeBytes) {
      signal.throwIfAborted()
      const chunk = buffer.subarray(0, Math.min(buffer.length, content.sizeBytes - survey.position))
      await content.read(chunk, survey.position)
      survey.take(chunk, survey.position + chunk.length === content.sizeBytes)
    }
  } catch (error) {
    if (error instanceof DamagedBatchError) {
      // Read the batch through the log, so that the log detects the damage and leadership moves to an intact replica.
      const from = Offset(Math.max(error.offset, log.localStartOffset))
      await log.read(from, { maxBytes: SURVEY_BYTES, upTo: content.endOffset, minOneBatch: true, checkCrc: true })
    }
    throw error
  }
  return survey
}

interface Watch {
  /** Suspends stall detection during `wait`, and restarts the stall timer afterwards. */
  excuse(wait: Promise<void>): Promise<void>
}

/** Stops waiting for `work` if it stalls or if `outer` is aborted, even if `work` ignores its signal. */
async function watched(
  { scheduler }: TierPorts,
  outer: AbortSignal,
  work: (signal: AbortSignal, watch: Watch) => Promise<void>
): Promise<void> {
  outer.throwIfAborted()
  const own = new AbortController()
  const end = (): void => own.abort(outer.reason)
  let timer: Timer | undefined
  const begin = (): void => {
    if (own.signal.aborted) return
    const stall = (): void =>
      own.abort(new BucketError('unavailable', `an upload made no progress for ${STALL_MS / 1000} s`))
    timer = scheduler.after(STALL_MS, stall)
  }
  const aborted = new Promise<never>((_, reject) =>
    own.signal.addEventListener('abort', () => reject(own.signal.reason))
  )
  outer.addEventListener('abort', end)
  begin()
  try {
    const excuse = async (wait: Promise<void>): Promise<void> => {
      timer?.cancel()
      await wait
      begin()
    }
    await Promise.race([work(own.signal, { excuse }), aborted])
  } finally {
    outer.removeEventListener('abort', end)
    timer?.cancel()
    own.abort()
  }
}
