// `npm run image`: installs the published package outside Docker, and builds an image from that installation. The first
// argument is the tag (default gregor:local). GREGOR_BASE_IMAGE selects a different base image. With --stage, the
// script builds no image. It adds Node to the installation instead, for the unit in deploy/systemd.
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { pinnedNode } from './fast-node.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const stage = join(root, 'deploy', 'docker', 'stage')
const options = process.argv.slice(2)
const tag = options.find((option) => !option.startsWith('--')) ?? 'gregor:local'

function run(command, args, cwd) {
  const { status } = spawnSync(command, args, { cwd, stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}

rmSync(stage, { recursive: true, force: true })
mkdirSync(stage, { recursive: true })
run('npm', ['pack', '--silent', '--pack-destination', stage], root)
const [tarball] = readdirSync(stage)
// The published package omits DuckDB. The image must include it, because nothing can be installed later in a container
// with a read-only file system.
const engine = '@duckdb/node-api'
const { dependencies } = JSON.parse(readFileSync(join(root, 'packages/services/sql/package.json'), 'utf8'))
writeFileSync(
  join(stage, 'package.json'),
  JSON.stringify({ private: true, dependencies: { gregor: `file:${tarball}`, [engine]: dependencies[engine] } })
)
run('npm', ['install', '--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--no-package-lock'], stage)
for (const file of [tarball, 'package.json']) rmSync(join(stage, file))
if (options.includes('--stage')) {
  const node = pinnedNode()
  if (node === undefined) console.error("Node 26 could not be installed, so the unit will use each host's own Node.")
  else cpSync(node, join(stage, 'bin', 'node'))
  process.exit(0)
}
const base = process.env.GREGOR_BASE_IMAGE
run(
  'docker',
  [
    'build',
    '-t',
    tag,
    ...(base === undefined ? [] : ['--build-arg', `BASE=${base}`]),
    '-f',
    'deploy/docker/Dockerfile',
    '.'
  ],
  root
)
