import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { allMutants } from '../mutants/all-mutants.ts'
import type { Mutant } from '../mutants/mutant.ts'
import { mutantsPage, type MutantResult, resultLine, summary } from '../mutants/report.ts'
import { root } from './compiled-code.ts'
import { mutantProblems } from './mutant-check.ts'
import { MutantRunner } from './mutant-runner.ts'
import { SuiteRunner } from './suite-runner.ts'

const usage = 'npm test -- mutants [--check] [--only NAME]... [--simulate] [--seeds N] [--jobs N]'
const page = join(root, '.tmp', 'mutants.md')
/** The real-time limit for one seed. A seed normally takes a fraction of a second. */
const SEED_MS_MAX = 30_000

process.exitCode = await main()

/** Tests the mutants and returns the exit code. A run that covers all mutants also writes a page of results. */
async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      check: { type: 'boolean', default: false },
      only: { type: 'string', multiple: true, default: [] },
      simulate: { type: 'boolean', default: false },
      seeds: { type: 'string', default: '400' },
      jobs: { type: 'string', default: '2' }
    }
  })
  const seedsMax = positive('--seeds', values.seeds)
  const jobs = positive('--jobs', values.jobs)
  const mutants = chosen(values.only)
  if (values.check) return check(mutants)
  const simulator = new MutantRunner({ seedsMax, seedMsMax: SEED_MS_MAX })
  const suites = new SuiteRunner()
  const tryOne = (mutant: Mutant): Promise<MutantResult> =>
    mutant.outside === undefined || values.simulate ? simulator.try(mutant) : suites.try(mutant, mutant.outside.suite)
  const results = await tryAll(mutants, { tryOne, jobs })
  console.log(summary(results, { seedsMax }))
  if (mutants === allMutants && !values.simulate) {
    mkdirSync(dirname(page), { recursive: true })
    writeFileSync(page, mutantsPage(results, { seedsMax }))
    console.log(`The results are in ${page}`)
  }
  return results.every(({ outcome }) => outcome === 'caught') ? 0 : 1
}

function check(mutants: readonly Mutant[]): number {
  const problems = mutantProblems(mutants)
  for (const problem of problems) console.log(`${problem}\n`)
  console.log(
    problems.length === 0
      ? `All ${mutants.length} planted bugs match the code.`
      : 'Some planted bugs do not match the code.'
  )
  return problems.length === 0 ? 0 : 1
}

/** Returns the results in the order of the mutants, regardless of which run finishes first. */
async function tryAll(
  mutants: readonly Mutant[],
  { tryOne, jobs }: { readonly tryOne: (mutant: Mutant) => Promise<MutantResult>; readonly jobs: number }
): Promise<MutantResult[]> {
  const results = new Map<Mutant, MutantResult>()
  const rest = mutants.values()
  const work = async (): Promise<void> => {
    for (const mutant of rest) {
      const result = await tryOne(mutant)
      results.set(mutant, result)
      console.log(resultLine(result))
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  return mutants.map((mutant) => results.get(mutant)!)
}

function chosen(names: readonly string[]): readonly Mutant[] {
  const unknown = names.filter((name) => allMutants.every((mutant) => mutant.name !== name))
  if (unknown.length > 0) throw new Error(`there is no mutant named ${unknown.join(', ')}; ${usage}`)
  return names.length === 0 ? allMutants : allMutants.filter(({ name }) => names.includes(name))
}

function positive(option: string, text: string): number {
  const value = Number(text)
  if (!Number.isInteger(value) || value < 1)
    throw new Error(`${option} must be a positive integer, not ${text}; ${usage}`)
  return value
}
