import { join } from 'node:path'
import type { FileSystem } from '@gregor/base'
import type { FolderSurvey, SurveyedFile, SurveyedFolder } from './surveyed-files.ts'

/** Surveys folders by means of any file system, such as a simulated one. */
export function surveyBy(fileSystem: FileSystem, headBytesMax = 4096): FolderSurvey {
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
  const surveyOne = async (folder: string): Promise<SurveyedFolder> => {
    const files = new Map<string, SurveyedFile>()
    for (const name of await fileSystem.list(folder)) files.set(name, await fileAt(join(folder, name)))
    return files
  }
  return {
    read: (folders) => Promise.all(folders.map((folder) => surveyOne(folder).catch(() => undefined))),
    logsMin: 0
  }
}
