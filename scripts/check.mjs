// `npm run check`: runs all static checks. It prints one line per check and a total.
//   npm run check -- [types|lint|unused|format|generated|plots]…
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))
const bin = (name) => `node_modules/.bin/${name}`
const checks = {
  types: { what: 'types of source and tests', command: bin('tsc'), args: ['-b'] },
  lint: { what: 'lint, type-aware', command: bin('oxlint'), args: ['--type-aware', '--deny-warnings'] },
  unused: { what: 'no unused files, exports or dependencies', command: bin('knip'), args: ['--no-progress'] },
  format: { what: 'format', command: bin('oxfmt'), args: ['--check', '.'] },
  generated: { what: 'generated files are up to date', command: 'node', args: ['scripts/generate.mjs', '--check'] },
  plots: {
    what: 'scaling plots match the stored measurements',
    command: 'node',
    args: ['scripts/bench/scale/main.mjs', '--check']
  }
}

const given = process.argv.slice(2)
const unknown = given.find((name) => !Object.hasOwn(checks, name))
if (unknown !== undefined) {
  console.error(`unknown check ${unknown}; valid checks are ${Object.keys(checks).join(', ')}`)
  process.exit(2)
}
const chosen = given.length > 0 ? given : Object.keys(checks)

let failed = 0
for (const { what, command, args } of chosen.map((name) => checks[name])) {
  const result = spawnSync(command, args, { cwd: root, encoding: 'utf8', maxBuffer: 64 << 20 })
  console.log(`${result.status === 0 ? 'ok    ' : 'FAILED'}  ${what}`)
  if (result.status === 0) continue
  failed++
  console.log(`${result.stdout ?? ''}${result.stderr ?? ''}${result.error?.message ?? ''}`)
}
console.log(`${chosen.length - failed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
