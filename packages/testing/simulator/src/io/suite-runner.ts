import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Mutant, MutantError } from '../mutants/mutant.ts'
import { plant } from '../mutants/plant.ts'
import type { MutantResult } from '../mutants/report.ts'
import { compiledCode, root } from './compiled-code.ts'

const jest = join(root, 'node_modules/jest/bin/jest.js')
const SUITE_MS_MAX = 300_000

interface JestReport {
  readonly numPassedTests: number
  readonly testResults: readonly {
    readonly message: string
    readonly assertionResults: readonly { readonly status: string; readonly fullName: string }[]
  }[]
}

/** Tests a mutant. Runs one test file of the affected package against the mutated build. */
export class SuiteRunner {
  /** Whether each test file passes without a mutant. A file that always fails cannot detect a mutant. */
  readonly #passesClean = new Map<string, Promise<boolean>>()

  async try(mutant: Mutant, suite: string): Promise<MutantResult> {
    if (!(await this.#passes(suite))) throw new MutantError(`${suite} fails without any mutant`)
    const failed = await this.#failedTest({ suite, mutant })
    const outcome = failed === undefined ? 'missed' : 'caught'
    return { mutant, outcome, seeds: undefined, foundBy: failed, message: suite }
  }

  #passes(suite: string): Promise<boolean> {
    const passes = this.#passesClean.get(suite) ?? this.#failedTest({ suite }).then((failed) => failed === undefined)
    this.#passesClean.set(suite, passes)
    return passes
  }

  /** Returns the full name of the first failing test, or undefined if all pass. */
  async #failedTest(task: SuiteTask): Promise<string | undefined> {
    const directory = await mkdtemp(join(tmpdir(), 'gregor-mutant-'))
    try {
      const report = await runJest(task, directory)
      const results = report.testResults.flatMap(({ assertionResults }) => assertionResults)
      const failed = results.find(({ status }) => status === 'failed')
      if (failed !== undefined) return failed.fullName
      if (report.numPassedTests > 0) return undefined
      throw new MutantError(`${task.suite} ran no tests: ${report.testResults[0]?.message ?? 'there is no such file'}`)
    } finally {
      await rm(directory, { recursive: true, force: true })
    }
  }
}

interface SuiteTask {
  /** The test file, relative to the project root. */
  readonly suite: string
  readonly mutant?: Mutant
}

async function runJest(task: SuiteTask, directory: string): Promise<JestReport> {
  const config = join(directory, 'config.json')
  const output = join(directory, 'report.json')
  await writeFile(config, JSON.stringify(jestConfig(task)))
  const args = ['--config', config, '--json', '--outputFile', output, '--silent']
  const nodeArgs = ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning', jest, ...args]
  const stderr = await new Promise<string>((resolve) => {
    execFile(process.execPath, nodeArgs, { cwd: root, timeout: SUITE_MS_MAX }, (_error, _stdout, text) => resolve(text))
  })
  const text = await readFile(output, 'utf8').catch(() => undefined)
  if (text === undefined) throw new MutantError(`${task.suite} did not finish: ${stderr.slice(-2_000)}`)
  return JSON.parse(text) as JestReport
}

/** The tests are not compiled, but they import the compiled code, because mutants are applied to the compiled code. */
function jestConfig({ suite, mutant }: SuiteTask): object {
  const packageDirectory = suite.slice(0, suite.indexOf('/test/'))
  const swc = { jsc: { parser: { syntax: 'typescript' }, target: 'es2023' }, module: { type: 'es6' } }
  return {
    rootDir: root,
    testEnvironment: 'node',
    extensionsToTreatAsEsm: ['.ts'],
    testMatch: [`<rootDir>/${suite}`],
    // Builds of other commits contain packages with the same names.
    modulePathIgnorePatterns: ['<rootDir>/.tmp'],
    moduleNameMapper: { [String.raw`^(?:\.\./)+src/(.*)\.ts$`]: `<rootDir>/${packageDirectory}/dist/$1.js` },
    transform: { ...(mutant && planting(mutant)), [String.raw`^.+\.ts$`]: ['@swc/jest', swc] },
    testTimeout: 20_000
  }
}

function planting(mutant: Mutant): object {
  const { path, code } = plant(mutant, compiledCode())
  const transformer = '<rootDir>/packages/testing/simulator/dist/io/suite-transformer.js'
  return { [`/${path.replaceAll('.', String.raw`\.`)}$`]: [transformer, { code }] }
}
