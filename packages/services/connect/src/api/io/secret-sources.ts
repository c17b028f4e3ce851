import { readFile, realpath, stat } from 'node:fs/promises'
import { resolve, sep } from 'node:path'
import type { SecretSources } from '../resolve-secrets.ts'

const FILE_BYTES_MAX = 1024 * 1024

/** `directory` is `connect.secrets.dir`. */
export const secretSources = (directory: string): SecretSources => ({
  variable: (name) => process.env[name],
  async file(path) {
    if (directory === '') throw new Error('connect.secrets.dir is not set')
    // The message is the same for all causes, so that it does not reveal which files exist elsewhere.
    const missing = new Error('there is no such file in connect.secrets.dir')
    const [root, file] = await Promise.all([realpath(directory), realpath(resolve(directory, path))]).catch(() => {
      throw missing
    })
    if (!file.startsWith(root.endsWith(sep) ? root : root + sep)) throw missing
    const found = await stat(file)
    if (!found.isFile() || found.size > FILE_BYTES_MAX)
      throw new Error('it is not a regular file, or is larger than 1 MiB')
    return readFile(file, 'utf8')
  }
})
