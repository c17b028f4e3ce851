import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { SinkContext } from '../../packages/services/connect/src/kit/index.ts'
import { parseProgress } from '../../packages/services/connect/src/connectors/file-sink/progress.ts'
import { temporaryPath } from '../../packages/services/connect/src/transports/index.ts'
import { type FileServer, startFileServer } from './support/file-servers.ts'
import { type Content, filesBelow, loadSink, runSink } from './support/file-sink.ts'

const HOUR = 3_600_000
const contents: Content[] = [0, 1, 2, 3].map((value) => ({ value, timestamp: (value % 2) * HOUR }))
const pathOf = (hour: number) => `orders/year=1970/month=01/day=01/hour=0${hour}/orders+0+000000000${hour}.json`

describe.each(['local', 'sftp', 'ftp', 'ftps'] as const)('with transport=%s', (transport) => {
  let server: FileServer
  const state = new Map<string, string>()
  const read = () =>
    Object.fromEntries(
      filesBelow(server.directory).map((path) => [path, readFileSync(join(server.directory, path), 'utf8')])
    )
  const written = { [pathOf(0)]: '0\n2\n', [pathOf(1)]: '1\n3\n' }

  beforeAll(async () => void (server = await startFileServer(transport)))
  afterAll(() => server.stop())

  async function run(records: readonly Content[], change: (context: SinkContext) => Partial<SinkContext> = () => ({})) {
    const config = { ...server.config, 'partition.by': 'hour', 'file.max.records': '4' }
    const { sink, context } = await loadSink('file-sink', config, { state })
    return runSink(sink, { ...context, ...change(context) }, records).finally(() => context.stop())
  }

  test("a new task finishes the previous task's files and removes the temporary file", async () => {
    const dyingAfterFiles = ({ state: real }: SinkContext) => ({
      state: {
        ...real,
        put: (entries: Parameters<typeof real.put>[0]) =>
          state.size > 0 ? Promise.reject(new Error('killed')) : real.put(entries)
      }
    })
    await expect(run(contents, dyingAfterFiles)).rejects.toThrow('killed')
    // Make the second file look as if its upload had been interrupted.
    const { tag } = parseProgress([...state.values()][0]!).plan!
    const second = join(server.directory, pathOf(1))
    writeFileSync(second, '1')
    renameSync(second, temporaryPath(second, tag))
    expect(await run(contents)).toBe(4)
    expect(read()).toEqual(written)
  })

  test('the files of an earlier topic with the same name are neither replaced nor skipped', async () => {
    const others = contents.map((content) => ({ ...content, value: 9 }))
    await expect(run(others, () => ({ id: 'second' }))).rejects.toThrow('already exists with other content')
    expect(read()).toEqual(written)
  })

  test('validation reports a missing directory', async () => {
    const { sink, context } = await loadSink('file-sink', {
      ...server.config,
      directory: join(server.directory, 'missing')
    })
    expect(await sink.validate(context)).toEqual([{ key: 'directory', message: expect.stringContaining('missing') }])
  })
})
