import type { Mutant } from './mutant.ts'

export interface MutantResult {
  readonly mutant: Mutant
  /** 'hung' means that several seeds exceeded the real-time limit. */
  readonly outcome: 'caught' | 'missed' | 'hung'
  /** How many seeds ran, including the one that caught the mutant. Undefined if a test file was run instead. */
  readonly seeds: number | undefined
  /** The name of the invariant, error or test that caught the mutant. */
  readonly foundBy: string | undefined
  readonly message: string | undefined
}

export function mutantsPage(results: readonly MutantResult[], options: { readonly seedsMax: number }): string {
  const { simulated, elsewhere } = bySearcher(results)
  return [
    '# Planted bugs',
    '',
    '`npm test -- mutants` puts each of these bugs into the compiled code, one at a time, to see whether the tests find it. The',
    'tables in `packages/testing/simulator/src/mutants` define them.',
    '',
    summary(results, options),
    '',
    '## Found by the simulator',
    '',
    'A seed counts only if it passes without the bug. The Seeds column shows how many seeds were run until one failed.',
    'For share group bugs, every seed runs with `--queues`. For streams group bugs, every seed runs with `--streams`. For tiered storage bugs, every seed runs with `--tier`. For bugs in the rules for sites, every seed runs with `--sites`. For bugs in returning replicas, every seed runs with `--absences`. For bugs in links, every seed runs with `--links`.',
    '',
    '| Mutant | What is broken | Bug | Seeds | Found by |',
    '| --- | --- | --- | ---: | --- |',
    ...simulated.map(simulatedRow),
    '',
    '## Found by other tests',
    '',
    'The simulator rarely or never triggers these bugs. Each one must make the named test file fail. To see whether the',
    'simulator now finds one of them, run `npm test -- mutants --simulate --only NAME`.',
    '',
    '| Mutant | What is broken | Bug | Found by | Why the simulator misses it |',
    '| --- | --- | --- | --- | --- |',
    ...elsewhere.map(elsewhereRow),
    ''
  ].join('\n')
}

export function summary(results: readonly MutantResult[], { seedsMax }: { readonly seedsMax: number }): string {
  const { simulated, elsewhere } = bySearcher(results)
  const parts = []
  if (simulated.length > 0) parts.push(simulatedSummary(simulated, seedsMax))
  if (elsewhere.length > 0)
    parts.push(`${caughtOf(elsewhere).length} of ${elsewhere.length} others caught by a test file.`)
  const missed = results.filter(({ outcome }) => outcome !== 'caught').map(({ mutant }) => mutant.name)
  if (missed.length > 0) parts.push(`Not caught: ${missed.join(', ')}.`)
  return parts.join(' ')
}

function simulatedSummary(results: readonly MutantResult[], seedsMax: number): string {
  const caught = caughtOf(results)
  const seeds = caught.map((result) => result.seeds ?? 0).toSorted((left, right) => left - right)
  const most = seeds.at(-1) ?? 0
  return (
    `${caught.length} of ${results.length} caught by the simulator within ${seedsMax} seeds; ` +
    `seeds needed: median ${median(seeds)}, maximum ${most}.`
  )
}

export function resultLine({ mutant, outcome, seeds, foundBy, message }: MutantResult): string {
  const where = seeds === undefined ? message : `${seeds} seeds`
  if (outcome !== 'caught') return `${mutant.name}: ${outcome} after ${where}`
  if (seeds === undefined) return `${mutant.name}: caught by ${where}: ${foundBy}`
  return `${mutant.name}: caught by ${foundBy} at seed ${seeds}: ${firstLine(message)}`
}

function bySearcher(results: readonly MutantResult[]): { simulated: MutantResult[]; elsewhere: MutantResult[] } {
  return {
    simulated: results.filter(({ seeds }) => seeds !== undefined),
    elsewhere: results.filter(({ seeds }) => seeds === undefined)
  }
}

const caughtOf = (results: readonly MutantResult[]): MutantResult[] =>
  results.filter(({ outcome }) => outcome === 'caught')

const foundCell = ({ outcome, foundBy }: MutantResult): string =>
  outcome === 'caught' ? escaped(foundBy ?? '') : `**${outcome}**`

function simulatedRow(result: MutantResult): string {
  const { name, breaks, bug } = result.mutant
  return `| ${name} | ${escaped(breaks)} | ${bug ?? ''} | ${result.seeds} | ${foundCell(result)} |`
}

function elsewhereRow(result: MutantResult): string {
  const { name, breaks, bug, outside } = result.mutant
  const found = `${outside?.suite}: ${foundCell(result)}`
  return `| ${name} | ${escaped(breaks)} | ${bug ?? ''} | ${found} | ${escaped(outside?.why ?? '')} |`
}

const escaped = (text: string): string => text.replaceAll('|', '\\|')
const firstLine = (text = ''): string => text.split('\n')[0]!.slice(0, 300)

/** Returns the median of sorted numbers. For an even count, returns the higher of the two middle values. */
function median(ascending: readonly number[]): number {
  return ascending[Math.floor(ascending.length / 2)] ?? 0
}
