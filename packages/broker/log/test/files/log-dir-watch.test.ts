import { expect, test } from '@jest/globals'
import { logDirFinder } from '../../src/files/log-dir-files.ts'
import { LogDirWatch } from '../../src/files/log-dir-watch.ts'
import { memoryFileSystem } from '../../src/files/memory-file-system.ts'

test.each([
  ['EACCES', /has no write permission: make it the owner of the directory \(chown\).*EACCES: no/],
  ['EROFS', /mounted read-only/],
  ['EIO', /^the log dir \/data is offline: EIO: no$/]
])('the error message explains %s to the operator', async (code, message) => {
  const broken = {
    ...memoryFileSystem(),
    makeDirectory: () => Promise.reject(Object.assign(new Error(`${code}: no`), { code }))
  }
  const watch = new LogDirWatch(broken, logDirFinder(['/data']))
  await expect(watch.fileSystem.makeDirectory('/data/t-0')).rejects.toThrow(message)
  expect(watch.failures.map(({ dir }) => dir)).toEqual(['/data'])
})
