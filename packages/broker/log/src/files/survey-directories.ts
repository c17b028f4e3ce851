import { join } from 'node:path'
import type { FileSystem } from '@gregor/base'
import type { DirectorySurvey, SurveyedFile, SurveyedDirectory } from './surveyed-files.ts'

/** Prefetches directories. It works with any `FileSystem` implementation, including a simulated one. */
export function surveyBy(fileSystem: FileSystem, headBytesMax = 4096): DirectorySurvey {
  const fileAt = async (path: string): Promise<SurveyedFile> => {
    const found = await fileSystem.stat(path)
    if (found === undefined || found.folder) throw new Error(`${path} is not a file`)
    const { size, modifiedMs } = found
    const head = Buffer.alloc(Math.min(size, headBytesMax))
    const file = await fileSystem.open(path, 'read')
    try {
      return { size, modifiedMs, head: head.subarray(0, await file.read(head, 0)) }
    } finally {
      await file.close()
    }
  }
  const surveyOne = async (directory: string): Promise<SurveyedDirectory> => {
    const files = new Map<string, SurveyedFile>()
    for (const name of await fileSystem.list(directory)) files.set(name, await fileAt(join(directory, name)))
    return files
  }
  return {
    read: (directories) => Promise.all(directories.map((directory) => surveyOne(directory).catch(() => undefined))),
    logsMin: 0
  }
}
