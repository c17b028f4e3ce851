import { fieldOf, RecordError } from '@gregor/data'
import type { Layout } from '@gregor/data/csv'
import {
  type BadRow,
  CutFile,
  type FileReader,
  type FileRow,
  fileStart,
  type GoodRow,
  type Position,
  UnreadableFile
} from '../../formats/read/reader.ts'
import {
  type Config,
  type ConnectRecord,
  DataLossError,
  type Header,
  type RejectedRecord,
  type TaskContext
} from '../../kit/index.ts'
import type { FileEntry, Transport } from '../../transports/index.ts'
import { plainJson } from '../../values/plain-json.ts'
import { isSameVersion, type Progress } from './progress.ts'
import { FileChanged, StableFile } from './stable-file.ts'

const HEADER_CHARACTERS_SHOWN = 500

export interface Step {
  readonly records: readonly ConnectRecord[]
  readonly progress: Progress
}

export interface Reading {
  readonly context: TaskContext
  readonly transport: Transport
  readonly reader: FileReader
}

export const wholeFile = (name: string): RejectedRecord => ({
  place: name,
  bytes: new Uint8Array(),
  headers: headersOf(name)
})

/**
 * Yields the records of a file. Returns early if the file changes, and the caller then waits until it is stable. Ends
 * with `cut` if the file `mayGrow` and its end may be incomplete.
 */
export async function* readFile(
  { context, transport, reader }: Reading,
  entry: FileEntry,
  earlier: Progress | undefined,
  mayGrow: boolean
): AsyncGenerator<Step | 'cut'> {
  const { name, size, modifiedMs } = entry
  const file = new StableFile(transport, entry, mayGrow)
  const recordOf = recordMaker(context.config, name)
  let position = fileStart
  // Before a failure, the offset must say that the file is quiet. Each restart would otherwise wait and look healthy.
  let mustStoreQuiet = false
  const step = (records: readonly ConnectRecord[], state: Progress['state']): Step => ({
    records,
    progress: { ...position, size, modifiedMs, state, quiet: Number(!mayGrow) }
  })

  function onLayout({ header, headerLine, hasTitle }: Layout): void {
    const found = `${name}: line ${headerLine} is read as the header`
    if (hasTitle)
      context.report({ lastSkippedTitle: `${found}. If the text above it is not a title, set csv.header.line.` })
    if (header === undefined) return
    const names = header.join(', ')
    const shown = names.length > HEADER_CHARACTERS_SHOWN ? `${names.slice(0, HEADER_CHARACTERS_SHOWN)}…` : names
    context.report({ lastHeader: `${found} (${shown}). If it is data, set csv.columns.` })
  }

  async function* stepsOf(rows: readonly FileRow[]): AsyncGenerator<Step> {
    let records: ConnectRecord[] = []
    for (const row of rows) {
      const record = 'problem' in row ? row : recordOf(row)
      if ('problem' in record) {
        if (records.length > 0 || mustStoreQuiet) yield step(records, 'reading')
        records = []
        mustStoreQuiet = false
        const rejected = { place: name, bytes: record.bytes, headers: headersOf(name, row.line) }
        await context.reject(rejected, new RecordError(`${record.problem}.`))
      } else records.push(record)
      position = row.next
      if ('problem' in record) yield step([], 'reading')
    }
    if (records.length > 0) yield step(records, 'reading')
  }

  try {
    if (
      earlier?.fileChecksum !== undefined &&
      earlier.size === size &&
      earlier.fileChecksum === (await file.checksum())
    ) {
      await file.check()
      yield { records: [], progress: { ...earlier, modifiedMs } }
      return
    }
    const { from, skippedLines = 0 } = await startOf(context, file, entry, earlier)
    position = from
    mustStoreQuiet = !mayGrow && skippedLines === 0
    for await (const all of reader(file, position, onLayout)) {
      if (context.stopping.aborted) return
      const rows = skippedLines === 0 ? all : all.filter(({ next }) => next.line > skippedLines)
      if (rows.length === 0) continue
      await file.check()
      yield* stepsOf(rows)
    }
    await file.check()
    yield step([], 'done')
  } catch (error) {
    if (context.stopping.aborted) return
    // A file that changes or disappears during a transfer can cause any error.
    if (error instanceof FileChanged || !isSameVersion(await transport.stat(name).catch(() => entry), entry)) return
    if (mayGrow && error instanceof CutFile) return yield 'cut'
    if (!(error instanceof UnreadableFile)) throw error
    if (mustStoreQuiet) yield step([], 'reading')
    const rest = position.line > 0 ? ` after line ${position.line}` : ''
    await context.reject(wholeFile(name), new RecordError(`The file cannot be read${rest}: ${error.message}.`))
    yield step([], 'failed')
  }
}

async function startOf(
  context: TaskContext,
  file: StableFile,
  entry: FileEntry,
  earlier: Progress | undefined
): Promise<{ readonly from: Position; readonly skippedLines?: number }> {
  if (earlier === undefined || earlier.line === 0) return { from: fileStart }
  if (isSameVersion(earlier, entry)) return { from: earlier }
  if (await file.continues(earlier)) {
    if (!(await file.extendsLine(earlier))) return { from: earlier }
    await file.check()
    await context.reject(
      wholeFile(entry.name),
      new DataLossError(
        `Line ${earlier.line} became longer after it had been read, so its record is incomplete. The upload paused for longer than file.quiet.ms: raise that, or upload under a temporary name. To continue with the whole line, set errors.tolerance=all, or stop the connector and remove the offset of that file to read all of it again.`
      )
    )
    return { from: fileStart, skippedLines: earlier.line - 1 }
  }
  if (earlier.state !== 'reading') return { from: fileStart }
  await file.check()
  await context.reject(
    wholeFile(entry.name),
    new DataLossError(
      `The file was replaced after its first ${earlier.line} lines had been read, so the rest of the earlier file is lost. To read the new file from its start, stop the connector and remove the offset of that file.`
    )
  )
  return { from: fileStart }
}

const headersOf = (file: string, line?: number): Header[] => [
  { key: 'file.name', value: Buffer.from(file) },
  ...(line === undefined ? [] : [lineHeader(line)])
]

const lineHeader = (line: number): Header => ({ key: 'file.line', value: Buffer.from(String(line)) })

/** Returns a function that turns the rows of one file into records. */
function recordMaker(config: Config, file: string): (row: GoodRow) => ConnectRecord | BadRow {
  const topic = config.string('topic')
  const keyField = config.optional('key.field') || undefined
  const nameHeader = headersOf(file)[0]!
  return ({ schema, value, line, next }) => {
    const key = keyField === undefined ? { schema: null, value: null } : fieldOf(schema, value, keyField)
    if (key === undefined) {
      const problem = `line ${line} has no field ${JSON.stringify(keyField)}, which is specified in key.field`
      return { line, next, problem, bytes: Buffer.from(plainJson(schema, value)) }
    }
    const headers = [nameHeader, lineHeader(line)]
    if (next.mayBeCut === 1) headers.push({ key: 'file.line.unterminated', value: Buffer.from('true') })
    return { topic, keySchema: key.schema, key: key.value, valueSchema: schema, value, headers }
  }
}
