// Chooses the Node executable for this clone's brokers. GREGOR_NODE takes precedence. Otherwise the running Node is
// used, unless its version is known to be slower (docs/reference/performance.md). In that case, the script installs a
// newer Node from the npm registry into scripts/node/node_modules. It does this only once, and verifies the download
// against the lock file in scripts/node. If the installation fails, the running Node is used.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isFastNode } from '../packages/apps/server/dist/node-advice.js'

const directory = fileURLToPath(new URL('node', import.meta.url))
const modules = join(directory, 'node_modules')
/** This file identifies the lock file that was used to install Node. */
const stamp = join(modules, '.installed')

/** Returns the value to use for GREGOR_NODE. */
export function fastNode() {
  if (process.env.GREGOR_NODE) return process.env.GREGOR_NODE
  return isFastNode(process.versions.node) ? process.execPath : (pinnedNode() ?? process.execPath)
}

/** Returns the Node that the lock file names, or undefined if it cannot be installed on this machine. */
export function pinnedNode() {
  const lock = readFileSync(join(directory, 'package-lock.json'), 'utf8')
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== lock) install(lock)
  return installed()
}

/**
 * Attempts the installation only once. Otherwise, on a machine without network access, every start would be delayed.
 */
function install(lock) {
  console.error('Installing a faster Node for the brokers (one time, 60 MB; set GREGOR_NODE=node to skip) …')
  const options = ['--ignore-scripts', '--no-bin-links', '--no-audit', '--no-fund', '--fetch-retries=0']
  const { status } = spawnSync('npm', ['ci', ...options], { cwd: directory, stdio: 'ignore', timeout: 180_000 })
  const node = status === 0 ? installed() : undefined
  if (node !== undefined && spawnSync(node, ['--version']).status === 0) {
    // The headers are needed only to compile addons.
    rmSync(join(node, '../../include'), { recursive: true, force: true })
  } else {
    // The installation may be incomplete or built for a different libc.
    rmSync(modules, { recursive: true, force: true })
    mkdirSync(modules)
    console.error(`The installation failed, so the brokers use the system's Node. To retry, remove ${modules}`)
  }
  writeFileSync(stamp, lock)
}

/** npm installs only the package for this platform, if one exists. */
function installed() {
  if (!existsSync(modules)) return undefined
  const files = readdirSync(modules).map((name) => join(modules, name, 'bin/node'))
  return files.find((file) => existsSync(file))
}
