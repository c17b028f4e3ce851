/**
 * Locates the entry file of a child process or a worker thread. `path` is relative to the importer, and has no
 * extension. In the bundle, all files are in one directory.
 */
export const entryFile = (importer: string, path: string): URL =>
  new URL(importer.endsWith('.cjs') ? `${path.split('/').at(-1)}.cjs` : `${path}.js`, importer)
