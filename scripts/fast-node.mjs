// The Node for the brokers of this clone: that of GREGOR_NODE, or the running one, unless it is one of those that cost more processor
// time a record (docs/reference/performance.md). In place of those it installs a newer one into scripts/node/node_modules, once: that of the
// npm registry, with the checksum of the lock file there. Where that fails, the running one does.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isFastNode } from '../packages/apps/server/dist/node-advice.js'

const folder = fileURLToPath(new URL('node', import.meta.url))
const modules = join(folder, 'node_modules')
/** The lock file that was installed. */
const stamp = join(modules, '.installed')

/** What GREGOR_NODE should be. */
export function fastNode() {
  if (process.env.GREGOR_NODE) return process.env.GREGOR_NODE
  if (isFastNode(process.versions.node)) return process.execPath
  const lock = readFileSync(join(folder, 'package-lock.json'), 'utf8')
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== lock) install(lock)
  return installed() ?? process.execPath
}

/** Once, also when it fails: who has no network waits for it only at the first start. */
function install(lock) {
  console.error('Installing a faster Node for the brokers, once (60 MB; GREGOR_NODE=node does without) …')
  const options = ['--ignore-scripts', '--no-bin-links', '--no-audit', '--no-fund', '--fetch-retries=0']
  const { status } = spawnSync('npm', ['ci', ...options], { cwd: folder, stdio: 'ignore', timeout: 180_000 })
  const node = status === 0 ? installed() : undefined
  if (node !== undefined && spawnSync(node, ['--version']).status === 0) {
    // For who compiles against it.
    rmSync(join(node, '../../include'), { recursive: true, force: true })
  } else {
    // There may be a part of it, or one that needs another libc.
    rmSync(modules, { recursive: true, force: true })
    mkdirSync(modules)
    console.error(`It cannot be had, so Node ${process.versions.node} runs them. To try again, remove ${modules}`)
  }
  writeFileSync(stamp, lock)
}

/** npm installs the package for this platform, if there is one. */
function installed() {
  if (!existsSync(modules)) return undefined
  const files = readdirSync(modules).map((name) => join(modules, name, 'bin/node'))
  return files.find((file) => existsSync(file))
}
