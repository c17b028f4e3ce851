// Prepares a fresh clone. The script installs dependencies if node_modules does not match package-lock.json, and then
// builds the project. It finishes quickly if everything is up to date. It is plain JavaScript because it runs before
// anything is installed.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createHash } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { join } from 'node:path'
import { checkNode } from '../bin/check-node.cjs'

const root = fileURLToPath(new URL('..', import.meta.url))
// The build tools need a newer Node 22 release than the brokers do.
checkNode(12)

/** Runs a command silently. If the command fails, prints its output and exits. */
function run(what, command, args) {
  console.error(`${what} …`)
  const result = spawnSync(command, args, { cwd: root, encoding: 'utf8', maxBuffer: 64 << 20 })
  if (result.status === 0) return
  console.error(`${result.stdout ?? ''}${result.stderr ?? ''}${result.error ?? ''}`)
  console.error(`${what} failed (${command} ${args.join(' ')}).`)
  process.exit(1)
}

const stamp = join(root, 'node_modules', '.gregor-installed')
const wanted = createHash('sha256')
  .update(readFileSync(join(root, 'package-lock.json')))
  .digest('hex')
const installed = existsSync(stamp) ? readFileSync(stamp, 'utf8') : ''
if (installed !== wanted) {
  run('Installing dependencies', 'npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'])
  writeFileSync(stamp, wanted)
}
run('Building', process.execPath, [join(root, 'node_modules', 'typescript', 'bin', 'tsc'), '-b'])
run('Merging', process.execPath, [join(root, 'scripts', 'bundle.mjs')])
