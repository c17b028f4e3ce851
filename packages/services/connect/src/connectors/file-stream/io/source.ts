import { isUtf8 } from 'node:buffer'
import { createHash } from 'node:crypto'
import { constants } from 'node:fs'
import { RecordError, type Schema } from '@gregor/data'
import {
  type ConnectRecord,
  DataLossError,
  type Source,
  type SourceBatch,
  type SourceOffset,
  type TaskContext
} from '../../../kit/index.ts'
import { completeLines } from '../lines.ts'
import { positionIn } from '../position.ts'
import { isMissing, validateFile, withFile } from './file.ts'

const POLL_MS = 200
const CHUNK_BYTES = 256 << 10
const LINE_BYTES_MAX = 16 << 20
/** This many bytes before the position are read again and compared, to detect that the file was replaced. */
const OVERLAP_BYTES = 256
/** The state that identifies the file. The offset has no room for it, because it must equal that of Kafka's connector. */
const TAIL = 'file-stream.tail'
const valueSchema: Schema = { type: 'string', optional: false }

export const fileStreamSource: Source = { validate: (context) => validateFile(context, 'read'), read }

function savedPosition(filename: string, offsets: readonly SourceOffset[]): number {
  const offset = offsets.find(({ partition }) => partition['filename'] === filename)?.offset
  // As in Kafka's connector, a missing position defaults to 0. The offsets API, however, requires a position.
  return positionIn({ position: offset?.['position'] ?? 0 })
}

const tailOf = (filename: string, position: number, bytes: Buffer): string =>
  `${JSON.stringify([filename, position])} ${bytes.length} ${createHash('sha256').update(bytes).digest('hex')}`

/** A tail for another position is outdated, because someone else has moved the offset. */
async function isReplaced(context: TaskContext, position: number, tail: string | undefined): Promise<boolean> {
  const filename = context.config.string('file')
  if (!tail?.startsWith(JSON.stringify([filename, position]))) return false
  const length = Number(tail.split(' ').at(-2))
  const chunk = await readChunk(context, position - length, length)
  return tail !== tailOf(filename, position, chunk?.bytes ?? Buffer.alloc(0))
}

async function* read(
  context: TaskContext,
  offsets: readonly SourceOffset[],
  state?: ReadonlyMap<string, string>
): AsyncGenerator<SourceBatch> {
  const filename = context.config.string('file')
  const saved = savedPosition(filename, offsets)
  let position = saved
  let isChecked = saved === 0
  let overlap: Buffer = Buffer.alloc(0)
  let length = CHUNK_BYTES
  while (!context.stopping.aborted) {
    const start = position - overlap.length
    const chunk = await readChunk(context, start, overlap.length + length)
    const isOther =
      chunk &&
      (isChecked
        ? !overlap.equals(chunk.bytes.subarray(0, overlap.length))
        : await isReplaced(context, saved, state?.get(TAIL)))
    if (chunk && (chunk.size < position || isOther))
      throw new DataLossError(
        `${filename} was truncated or replaced after ${position} bytes had been read. Lines that the old file had after that position were not read. To read the new file from its start, stop the connector and reset its offsets.`
      )
    if (chunk !== undefined && !isChecked) {
      position = await lineStartAt(context, saved)
      overlap =
        (await readChunk(context, Math.max(0, position - OVERLAP_BYTES), Math.min(position, OVERLAP_BYTES)))?.bytes ??
        overlap
      isChecked = true
      continue
    }
    context.report({ waitingFor: chunk ? null : filename, unreadBytes: chunk ? chunk.size - position : null })
    const lines = chunk ? completeLines(chunk.bytes, overlap.length) : []
    const end = lines.at(-1)?.end
    if (end !== undefined) {
      yield* batchesOf(context, lines, { start, bytes: chunk!.bytes }, position)
      position = start + end
      overlap = Buffer.from(chunk!.bytes.subarray(Math.max(0, end - OVERLAP_BYTES), end))
      length = CHUNK_BYTES
    } else if (chunk === undefined || chunk.size <= position + length) await context.pause(POLL_MS)
    else if (length < LINE_BYTES_MAX) length *= 4
    else
      throw new Error(
        `The line at byte ${position} of ${filename} is longer than 16 MiB. To skip it, stop the connector and alter its offsets.`
      )
  }
}

/** Returns the byte at which reading resumes. Kafka's connector stores a number of characters, not of bytes. */
async function lineStartAt(context: TaskContext, position: number): Promise<number> {
  const followsBreak = async (at: number) =>
    /^[\r\n]$/.test((await readChunk(context, at - 1, 1))?.bytes.toString() ?? '')
  if (await followsBreak(position)) return position
  let [byte, characters] = [0, 0]
  while (characters < position) {
    const bytes = (await readChunk(context, byte, Math.min(CHUNK_BYTES, position - characters)))?.bytes
    if (bytes === undefined || bytes.length === 0) break
    // In UTF-8, the first byte of a character shows whether Java counts it once or twice.
    for (const it of bytes) characters += it >= 0xf0 ? 2 : Number(it < 0x80 || it >= 0xc0)
    byte += bytes.length
  }
  if (characters === position && (await followsBreak(byte))) return byte
  throw new DataLossError(
    `The stored position ${position} is in the middle of a line of ${context.config.string('file')}, so the file was probably replaced. Stop the connector, and reset its offsets or set them to the start of a line.`
  )
}

async function readChunk(context: TaskContext, start: number, length: number) {
  try {
    return await withFile(context, constants.O_RDONLY, async (handle, size) => {
      const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(length, size - start)))
      const { bytesRead } = await handle.read(buffer, 0, buffer.length, start)
      return { size, bytes: buffer.subarray(0, bytesRead) }
    })
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

/** The byte positions of the lines are relative to the chunk. */
async function* batchesOf(
  { config, clock, reject }: TaskContext,
  lines: ReturnType<typeof completeLines>,
  chunk: { readonly start: number; readonly bytes: Buffer },
  firstPosition: number
): AsyncGenerator<SourceBatch> {
  const [filename, topic, batchSize] = [config.string('file'), config.string('topic'), config.number('batch.size')]
  const timestamp = clock.wallMs()
  const records: ConnectRecord[] = []
  let position = firstPosition
  const take = (): SourceBatch => {
    const end = position - chunk.start
    return {
      records: records.splice(0),
      offsets: [{ partition: { filename }, offset: { position } }],
      state: new Map([[TAIL, tailOf(filename, position, chunk.bytes.subarray(Math.max(0, end - OVERLAP_BYTES), end))]])
    }
  }
  for (const { bytes, end } of lines) {
    const isText = isUtf8(bytes)
    if (records.length === batchSize || (!isText && records.length > 0)) yield take()
    if (isText) records.push({ topic, timestamp, keySchema: null, key: null, valueSchema, value: bytes.toString() })
    else
      await reject({ place: `${filename}, byte ${position}`, bytes }, new RecordError('The line is not valid UTF-8.'))
    position = chunk.start + end
  }
  yield take()
}
