'use strict'

const { readdirSync, statSync } = require('node:fs')
const path = require('node:path')

/**
 * Returns whether the bundle is newer than the last compilation and the last npm install. `root` is the root directory
 * of the clone.
 */
exports.isBundleFresh = function isBundleFresh(root = path.join(__dirname, '..', '..', '..', '..')) {
  const merged = modifiedMs(path.join(root, 'dist', 'cli.cjs'))
  if (merged === 0) return false
  const packages = path.join(root, 'packages')
  const parts = directoriesIn(packages)
    .flatMap(directoriesIn)
    .map((directory) => path.join(directory, 'dist', '.tsbuildinfo'))
  return [path.join(root, 'node_modules', '.package-lock.json'), ...parts].every((file) => modifiedMs(file) < merged)
}

function directoriesIn(parent) {
  return readdirSync(parent, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => path.join(parent, name))
}

/** Returns 0 if the file does not exist. */
function modifiedMs(file) {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0
}
