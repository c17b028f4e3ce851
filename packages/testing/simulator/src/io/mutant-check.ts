import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Mutant, MutantError } from '../mutants/mutant.ts'
import { plant } from '../mutants/plant.ts'
import { compiledCode, root } from './compiled-code.ts'

/** Reports each mutant that cannot be applied or that would fail immediately in any test. */
export function mutantProblems(mutants: readonly Mutant[]): string[] {
  const files = compiledCode()
  const problems: string[] = []
  const directory = mkdtempSync(join(tmpdir(), 'gregor-mutants-'))
  try {
    for (const mutant of mutants) {
      const suite = mutant.outside?.suite
      if (suite !== undefined && !existsSync(join(root, suite))) {
        problems.push(`the planted bug ${mutant.name} is assigned to ${suite}, which does not exist`)
      }
      try {
        writeFileSync(join(directory, `${mutant.name}.js`), plant(mutant, files).code)
      } catch (error) {
        if (!(error instanceof MutantError)) throw error
        problems.push(error.message)
      }
    }
    return [...problems, ...brokenCode(directory)]
  } finally {
    rmSync(directory, { recursive: true })
  }
}

/** Finds mutated code that cannot be loaded, or that refers to a name that no longer exists. */
function brokenCode(directory: string): string[] {
  const config = join(directory, 'oxlint.json')
  const rules = { 'no-undef': 'error' }
  writeFileSync(
    config,
    JSON.stringify({ categories: { correctness: 'off' }, env: { node: true, es2024: true }, rules })
  )
  const args = ['--config', config, '--disable-nested-config', '--format', 'unix', directory]
  const { status, stdout, stderr } = spawnSync(join(root, 'node_modules/.bin/oxlint'), args, { encoding: 'utf8' })
  return status === 0 ? [] : [`planted code does not compile:\n${stdout}${stderr}`.replaceAll(`${directory}/`, '')]
}
