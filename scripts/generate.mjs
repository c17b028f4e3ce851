// `npm run generate`: regenerates the files that are derived from other files in the repository.
//   npm run generate -- [protocol|rpc|docs|dashboards]… [--check]
//   --check   write nothing, and exit with 1 if a file would change
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'

const root = fileURLToPath(new URL('..', import.meta.url))
const generators = {
  /** Generates the codecs for Kafka's messages from packages/shared/protocol/src/schema. */
  protocol: ['npm', 'run', '--silent', '-w', '@gregor/protocol', 'generate', '--'],
  /** Generates the codecs for inter-broker messages from the .proto files. */
  rpc: ['npm', 'run', '--silent', '-w', '@gregor/rpc', 'generate', '--'],
  /** Generates the pages in docs/reference from the tables in the code. */
  docs: ['node', 'scripts/generate/docs.mjs'],
  dashboards: ['node', 'scripts/generate/dashboards.mjs']
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { check: { type: 'boolean', default: false } }
})
const names = positionals.length > 0 ? positionals : Object.keys(generators)
for (const name of names) {
  const generator = generators[name]
  if (generator === undefined) {
    console.error(`unknown generator ${name}; valid generators are ${Object.keys(generators).join(', ')}`)
    process.exit(2)
  }
  const [command, ...args] = [...generator, ...(values.check ? ['--check'] : [])]
  const { status } = spawnSync(command, args, { cwd: root, stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}
