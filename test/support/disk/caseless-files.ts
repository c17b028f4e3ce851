import type { FileSystem } from '@gregor/base'

/**
 * Makes a file system ignore case, as the default disks of macOS and Windows do. With `preservesCase`, an entry keeps
 * the spelling with which it was created. Otherwise, all names are in lower case.
 */
export function caselessFiles(inner: FileSystem, { preservesCase = true } = {}): FileSystem {
  const resolve = async (path: string): Promise<string> => {
    if (!preservesCase) return path.toLowerCase()
    let found = ''
    for (const name of path.split('/').slice(1)) {
      const entries = await inner.list(found || '/').catch(() => [])
      found += `/${entries.find((entry) => entry.toLowerCase() === name.toLowerCase()) ?? name}`
    }
    return found
  }
  return {
    open: async (path, mode) => inner.open(await resolve(path), mode),
    readFile: async (path) => inner.readFile(await resolve(path)),
    replaceFile: async (path, content) => inner.replaceFile(await resolve(path), content),
    rename: async (from, to) => inner.rename(await resolve(from), await resolve(to)),
    remove: async (path) => inner.remove(await resolve(path)),
    removeDirectory: async (path) => inner.removeDirectory(await resolve(path)),
    makeDirectory: async (path) => inner.makeDirectory(await resolve(path)),
    list: async (path) => inner.list(await resolve(path)),
    stat: async (path) => inner.stat(await resolve(path)),
    syncDirectory: async (path) => inner.syncDirectory(await resolve(path)),
    freeBytes: (path) => inner.freeBytes(path),
    diskSize: (path) => inner.diskSize(path)
  }
}
