import { expect, test } from '@jest/globals'
import type { FileSystem } from '@gregor/base'
import { memoryFileSystem } from '@gregor/log'
import { caselessFiles } from '../../../../../../test/support/disk/caseless-files.ts'
import { exportTopic } from '../../../src/commands/export/export.ts'
import { ExitCode, exitCodeOf } from '../../../src/errors.ts'
import type { TerminalSession } from '../../../src/terminal-session.ts'

/** Exports a range of a topic that has one partition, which is empty by default. */
function exportRange(from: string, to: string, { endOffset = 0, fileSystem = {} as FileSystem } = {}) {
  const topic = { name: 't', errorCode: 0, partitions: [{ partitionIndex: 0, leaderId: 1 }] }
  const offsets = [0]
  const request = async () => ({
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: 0, offset: offsets.shift() ?? endOffset }] }]
  })
  const cluster = {
    topic: async () => topic,
    metadata: async () => ({ topics: [topic] }),
    broker: async () => ({ request })
  }
  const destination = { topic: 't', folder: '/out', fileSystem }
  const clock = { wallMs: () => Date.UTC(2026, 5) }
  return exportTopic({ cluster, clock } as unknown as TerminalSession, destination, { from, to })
}

test.each([
  ['5', '2'],
  ['offset:5', '2'],
  ['2026-02-01', '2026-01-01'],
  ['end', 'beginning']
])('--from %s --to %s is a usage error', async (from, to) => {
  const error = await exportRange(from, to).catch((caught: unknown) => caught)
  expect(error).toMatchObject({ message: `--from ${from} is after --to ${to}` })
  expect(exitCodeOf(error)).toBe(ExitCode.usage)
})

test.each([
  ['5', '5'],
  ['5', 'end'],
  ['2026-01-01', '5']
])('--from %s --to %s reports that the range has no records', async (from, to) => {
  expect((await exportRange(from, to)).text).toBe('No records of t are in this range.')
})

test('on a disk that ignores case, the export of a topic with the same name in other case is not overwritten', async () => {
  const fileSystem = caselessFiles(memoryFileSystem())
  const earlier = `T-0-${'0'.repeat(20)}.parquet`
  await fileSystem.makeDirectory('/out')
  await fileSystem.replaceFile(`/out/${earlier}`, 'records of T')
  await expect(exportRange('beginning', 'end', { endOffset: 5, fileSystem })).rejects.toThrow(`contains ${earlier}`)
})
