import { execFile } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { promisify } from 'node:util'
import { fileSinkPlugins } from '../../../packages/services/connect/src/connectors/file-sink/plugins.ts'
import type { Sink, SinkContext, SinkRecord } from '../../../packages/services/connect/src/kit/index.ts'
import { writeHalving } from '../../../packages/services/connect/src/runtime/sink/halving.ts'
import type { TestStore } from '../../support/servers/seaweed.ts'
import { repository } from '../../support/sources.ts'
import { type ContextOptions, testContext } from './context.ts'

export type Content = Pick<SinkRecord, 'value'> & Partial<SinkRecord>

export const python = join(repository, '.tmp/connect/venv/bin/python')

export const bucketKeys = ({ settings }: TestStore): Record<string, string> => ({
  'store.url': settings['gregor.tier.endpoint']!,
  's3.bucket.name': settings['gregor.tier.bucket']!,
  'aws.access.key.id': settings['gregor.tier.access.key.id']!,
  'aws.secret.access.key': settings['gregor.tier.secret.access.key']!
})

export async function loadSink(name: string, config: Readonly<Record<string, string>>, options?: ContextOptions) {
  const plugin = fileSinkPlugins.find((it) => it.name === name)!
  return { sink: (await plugin.load()) as Sink, context: testContext(plugin, config, options) }
}

/** Runs one task over partition 0 of `orders`, from the position that the sink asks for. Returns the durable offset. */
export async function runSink(
  sink: Sink,
  context: SinkContext,
  contents: readonly Content[]
): Promise<number | undefined> {
  const partition = { topic: 'orders', partition: 0 }
  const writer = await sink.open(context)
  try {
    const [position] = await writer.assign([{ ...partition, topicId: 'first' }], [])
    const records = contents
      .map((content, offset) => ({
        topic: 'orders',
        keySchema: null,
        key: null,
        valueSchema: null,
        origin: { ...partition, offset },
        ...content
      }))
      .slice(position?.offset)
    let durable: number | undefined
    await writeHalving(
      { records, ends: [{ ...partition, offset: contents.length }] },
      {
        write: async (batch) => void (durable = (await writer.write(batch))[0]?.offset),
        reject: context.reject
      }
    )
    return durable
  } finally {
    await writer.close()
  }
}

/** Returns the relative paths of all files below a directory, including hidden ones. */
export const filesBelow = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .sort()

export interface ReadFile {
  readonly types: Record<string, string>
  readonly columns: Record<string, (string | null)[]>
}

/** Reads Parquet and CSV files with pyarrow, and Avro files with fastavro. */
export async function readInPython(paths: readonly string[]): Promise<ReadFile[]> {
  const script = join(repository, 'test/connect/support/read_files.py')
  const { stdout } = await promisify(execFile)(python, [script, ...paths], { maxBuffer: 2 ** 28 })
  return JSON.parse(stdout) as ReadFile[]
}
