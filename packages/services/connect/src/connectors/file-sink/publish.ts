import { asError, Semaphore } from '@gregor/base'
import type { StructSchema } from '@gregor/data'
import { crc32c } from '@gregor/protocol'
import type { SinkContext } from '../../kit/index.ts'
import type { FileSet, FileSetParts } from './file-set.ts'
import { TOMBSTONES_EXTENSION } from './layout.ts'
import type { OpenFile } from './open-file.ts'
import type { EncodedFile, Spool, Target } from './ports.ts'
import { type Plan, type PlannedFile, printProgress } from './progress.ts'
import { columnsKeyOf, leadFilesOf, type TopicColumns, withFile } from './topic-columns.ts'

export interface ClosedSet {
  /** The key and the `owner` field of the partition's entry in the connector's state. */
  readonly key: string
  readonly owner: string
  readonly set: FileSet
  readonly end: number
}

interface Upload {
  readonly file: PlannedFile
  readonly encoded: EncodedFile
}

/** What one call of `publish` has to write. */
interface Work {
  readonly state: SinkContext['state']
  /** Whether a file gets the columns of its topic's earlier files. Lead files are written either way. */
  readonly sharesColumns: boolean
  readonly uploads: Upload[]
  readonly leadFiles: Map<string, { readonly schema: StructSchema; readonly format: FileSet['format'] }>
}

/**
 * Encoding is CPU-bound and needs a lot of memory, so only one file is encoded at a time across all tasks in a process.
 * This also makes the tasks change a topic's columns one at a time.
 */
const encoding = new Semaphore(1)

const checksumOf = (file: Pick<EncodedFile, 'sizeBytes' | 'crc32c'>): string => `${file.sizeBytes}:${file.crc32c}`

/**
 * Writes file sets, at most one per partition, and returns the paths of their files. A file is written only after its
 * plan has been committed, so every task that writes a given file name puts the same offsets into that file.
 */
export async function publish(
  closed: readonly ClosedSet[],
  { spool, settings }: Pick<FileSetParts, 'spool' | 'settings'>,
  state: SinkContext['state'],
  connect: () => Promise<Target>
): Promise<string[]> {
  const plans = new Map<ClosedSet, Plan>()
  const { tag } = spool
  const uploads: Upload[] = []
  const work: Work = { state, sharesColumns: !settings.separatesSchemas, uploads, leadFiles: new Map() }
  for (const one of closed) plans.set(one, { ...(await encode(one.set, work)), end: one.end, tag })
  const written = new Set<PlannedFile>()
  const commitPlans = (): Promise<void> => {
    const entries = Array.from(plans, ([{ key, owner, set }, plan]) => {
      const files = plan.files.map((file) => (written.has(file) ? { ...file, wasWritten: true as const } : file))
      return [key, printProgress({ owner, next: set.first, plan: { ...plan, files } })] as const
    })
    return state.put(new Map(entries))
  }
  // Connect before committing the plans. A committed plan cannot be changed, so it would miss any config changes that
  // are made while the target is down.
  const target = await connect()
  await commitPlans()
  await writeLeadFiles(work, target, spool)
  await eachAtOnce(target, uploads, async ({ file, encoded }) => {
    // Checking for the file first also prevents overwriting unrelated files in a store that ignores If-None-Match.
    const isThere = (await isWritten(target, file)) || (await target.create(file.path, encoded, tag))
    if (!isThere && !(await isWritten(target, file)))
      throw new Error(`The file ${file.path} was removed while it was being written.`)
    written.add(file)
  }).catch(async (error: unknown) => {
    // Making room on a full target often means moving these very files away. The first error is the one to report.
    if (written.size > 0) await commitPlans().catch(() => {})
    throw error
  })
  await state.put(new Map(closed.map(({ key, owner, end }) => [key, printProgress({ owner, next: end })])))
  for (const { set } of closed) for (const file of set.files.values()) await file.remove()
  return uploads.map(({ file }) => file.path)
}

async function encode(set: FileSet, work: Work): Promise<Pick<Plan, 'format' | 'files' | 'gaps'>> {
  const files = new Map(set.plan?.files.map((file) => [file.path, file]))
  for (const open of set.files.values()) {
    const { encoded, starts } = await encoding.run(() => encodeFile(open, set, work))
    const before = files.get(open.path) ?? { path: open.path, starts, checksums: [] }
    const file = { ...before, checksums: [...new Set([...before.checksums, checksumOf(encoded)])] }
    files.set(file.path, file)
    work.uploads.push({ file, encoded })
  }
  return { format: set.formatSettings, files: [...files.values()], gaps: set.gaps }
}

/** Encodes a file with the columns of its topic's earlier files, and adds its own columns to them. */
async function encodeFile(open: OpenFile, { format }: FileSet, work: Work): ReturnType<OpenFile['encode']> {
  const { path } = open
  const [key, isShared] = [columnsKeyOf(path), !path.endsWith(TOMBSTONES_EXTENSION)]
  const stored = isShared ? work.state.get(key) : undefined
  let columns = stored === undefined ? undefined : (JSON.parse(stored) as TopicColumns)
  const onColumns = (own: StructSchema): void => void (columns = withFile(columns, path, own))
  const known = work.sharesColumns ? columns?.schema : undefined
  const result = await open.encode(format, isShared ? { known, onColumns } : {}).catch((cause: unknown) => {
    // This must not be a RecordError, because the runtime would then pass the same records to the writer again.
    throw new Error(`Cannot encode ${path} in the spool on the broker's disk: ${asError(cause).message}`, { cause })
  })
  if (columns === undefined) return result
  const text = JSON.stringify(columns)
  if (text !== stored) await work.state.put(new Map([[key, text]]))
  for (const [leadPath, schema] of leadFilesOf(columns, path)) work.leadFiles.set(leadPath, { schema, format })
  return result
}

/** A lead file has no records, so it needs no plan, and it does not matter which task writes it. */
async function writeLeadFiles({ leadFiles }: Work, target: Target, spool: Spool): Promise<void> {
  for (const [path, { schema, format }] of leadFiles) {
    if ((await target.sizeOf(path)) !== undefined) continue
    const file = spool.create()
    await target.create(path, await file.store(format.encode({ schemas: [schema], async *chunks() {} })), spool.tag)
    await file.remove()
  }
}

/** Removes the temporary files of the task that committed the plan, and returns the files that it did not write. */
export async function missingFiles(target: Target, plan: Plan): Promise<Set<PlannedFile>> {
  const missing = new Set<PlannedFile>()
  await eachAtOnce(target, plan.files, async (file) => {
    await target.discard?.(file.path, plan.tag)
    if (!file.wasWritten && !(await isWritten(target, file))) missing.add(file)
  })
  return missing
}

/** Throws if the file exists with different content, because treating it as written would lose records. */
async function isWritten(target: Target, { path, checksums }: PlannedFile): Promise<boolean> {
  const sizeBytes = await target.sizeOf(path)
  if (sizeBytes === undefined) return false
  if (checksums.some((checksum) => checksum.startsWith(`${sizeBytes}:`))) {
    let sum = 0
    for await (const chunk of target.read(path, sizeBytes)) sum = crc32c(chunk, sum)
    if (checksums.includes(checksumOf({ sizeBytes, crc32c: sum }))) return true
  }
  throw new Error(
    `The file ${path} already exists with other content, and will not be overwritten. This happens if the topic was created again, the offsets were reset, a failover has lost records, another connector uses the same directory, or two topics differ only in case and the disk ignores case. Move the old files away, or configure another directory.`
  )
}

/** Runs `work` concurrently. After a failure, it starts no more calls, waits for the running ones, and then throws. */
async function eachAtOnce<Item>(
  target: Target,
  items: readonly Item[],
  work: (item: Item) => Promise<void>
): Promise<void> {
  const slots = new Semaphore(target.concurrency)
  const errors: unknown[] = []
  const attempt = async (item: Item): Promise<void> => {
    if (errors.length === 0) await work(item).catch((error: unknown) => errors.push(error))
  }
  await Promise.all(items.map((item) => slots.run(() => attempt(item))))
  if (errors.length > 0) throw errors[0]
}
