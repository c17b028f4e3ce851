import { register } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { allMutants } from '../mutants/all-mutants.ts'
import { plant } from '../mutants/plant.ts'
import { compiledCode, root } from './compiled-code.ts'
import type { MutantProgress, MutantTask } from './mutant-messages.ts'

const task = JSON.parse(process.argv[2] ?? '{}') as MutantTask
let seed = task.firstSeed

process.on('uncaughtException', (error) => notify(failed(error.name, error.stack ?? error.message)))
try {
  await plantMutant()
  await runSeeds()
} catch (error) {
  notify({ type: 'unusable', message: error instanceof Error ? (error.stack ?? error.message) : String(error) })
}

/** Loads the mutated file up front, so that a load error is reported before any seed runs. */
async function plantMutant(): Promise<void> {
  const mutant = allMutants.find(({ name }) => name === task.mutant)
  if (task.mutant === undefined) return
  if (mutant === undefined) throw new Error(`there is no mutant named ${task.mutant}`)
  const { path, code } = plant(mutant, compiledCode())
  const url = pathToFileURL(join(root, path)).href
  register('./mutant-loader.js', import.meta.url, { data: { url, code } })
  await import(url)
}

async function runSeeds(): Promise<void> {
  const { runSeed } = await import('../index.ts')
  for (; seed <= task.lastSeed; seed++) {
    notify({ type: 'begins', seed })
    const { failure } = await runSeed(seed, task.forced)
    if (failure !== undefined) return notify(failed(failure.invariant, failure.message))
  }
  process.disconnect()
}

function failed(invariant: string, message: string): MutantProgress {
  return { type: 'failed', seed, invariant, message }
}

/** The worker exits after it has reported a failure. */
function notify(progress: MutantProgress): void {
  const last = progress.type === 'failed' || progress.type === 'unusable'
  process.send?.(progress, () => {
    if (last) process.exit(0)
  })
}
