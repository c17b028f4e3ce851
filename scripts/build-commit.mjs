// Builds another commit from this clone's history and caches the result. Prints the path of that build's `gregor`
// command. The build uses this clone's libraries, so only Gregor's own code differs.
//   node scripts/build-commit.mjs COMMIT
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))
const [asked] = process.argv.slice(2)
const found = spawnSync('git', ['rev-parse', '--verify', '--quiet', '--end-of-options', `${asked}^{commit}`], {
  cwd: root,
  encoding: 'utf8'
})
if (found.status !== 0) {
  console.error(`this clone has no commit ${asked}; if it is shallow, run \`git fetch --unshallow\``)
  process.exit(2)
}
const commit = found.stdout.trim()
const folder = join(root, '.tmp', 'builds', commit.slice(0, 12))
if (!existsSync(folder)) build()
console.log(join(folder, packagesOf(folder).get('@gregor/server'), 'bin/gregor.cjs'))

/** Builds in a staging directory and then renames that directory, so that other processes never see a partial build. */
function build() {
  const staging = `${folder}-${process.pid}`
  mkdirSync(staging, { recursive: true })
  try {
    const sources = join(staging, 'sources.tar')
    execFileSync('git', ['archive', '--output', sources, commit], { cwd: root })
    execFileSync('tar', ['-xf', sources], { cwd: staging })
    rmSync(sources)
    linkModules(staging)
    const packages = packagesOf(staging)
    const compiler = join(root, 'node_modules/typescript/bin/tsc')
    run(staging, compiler, '-b', '--noCheck', packages.get('@gregor/testing') ?? packages.get('@gregor/server'))
    if (existsSync(join(staging, 'scripts/bundle.mjs'))) run(staging, 'scripts/bundle.mjs')
    renameSync(staging, folder)
  } catch (error) {
    // Another process may have built the same commit in the meantime.
    if (!existsSync(folder)) throw error
  } finally {
    rmSync(staging, { recursive: true, force: true })
  }
}

function run(cwd, ...args) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
  if (status !== 0) throw new Error(`cannot build ${commit}: ${args.join(' ')} failed:\n${stdout}${stderr}`)
}

/**
 * Maps package names to directories. The mapping comes from the lock file, so it works for the directory layout of any
 * commit.
 */
function packagesOf(checkout) {
  const { packages } = JSON.parse(readFileSync(join(checkout, 'package-lock.json'), 'utf8'))
  const links = Object.entries(packages).filter(([, { link }]) => link)
  return new Map(links.map(([path, { resolved }]) => [path.replace('node_modules/', ''), resolved]))
}

/** Creates links to the commit's own packages and to the third-party packages that are installed in this clone. */
function linkModules(staging) {
  const modules = join(staging, 'node_modules')
  mkdirSync(join(modules, '@gregor'), { recursive: true })
  for (const [name, directory] of packagesOf(staging)) {
    symlinkSync(join(name.startsWith('@') ? '../..' : '..', directory), join(modules, name))
  }
  for (const name of readdirSync(join(root, 'node_modules'))) {
    if (name === '@gregor' || name === 'raft-ts' || name.startsWith('.')) continue
    symlinkSync(join(root, 'node_modules', name), join(modules, name))
  }
}
