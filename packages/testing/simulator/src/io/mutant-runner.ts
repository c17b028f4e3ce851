import { fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { type Mutant, MutantError } from '../mutants/mutant.ts'
import type { MutantResult } from '../mutants/report.ts'
import type { MutantProgress, MutantTask } from './mutant-messages.ts'
import { workerFlags } from './seed-pool.ts'

export interface MutantRunOptions {
  readonly seedsMax: number
  /** A seed is considered hung after this much real time. */
  readonly seedMsMax: number
}

type End =
  | { readonly kind: 'failed'; readonly seed: number; readonly invariant: string; readonly message: string }
  | { readonly kind: 'passed' }
  | { readonly kind: 'hung'; readonly seed: number }

const HANGS_MAX = 3
/** A seed with two clusters takes about this many times as long as a seed with one. */
const LINK_SEED_FACTOR = 10

export class MutantRunner {
  readonly #options: MutantRunOptions
  /** For each seed, whether the run passes without a mutant. A seed that always fails cannot detect a mutant. */
  readonly #passesClean = new Map<string, Promise<boolean>>()

  constructor(options: MutantRunOptions) {
    this.#options = options
  }

  async try(mutant: Mutant): Promise<MutantResult> {
    const { seedsMax } = this.#options
    const forced = {
      queues: mutant.queues === true,
      streams: mutant.streams === true,
      tier: mutant.tier === true,
      sites: mutant.sites === true,
      absences: mutant.absences === true,
      links: mutant.links === true
    }
    let hangs = 0
    for (let firstSeed = 1; firstSeed <= seedsMax;) {
      const end = await this.#run({ mutant: mutant.name, forced, firstSeed, lastSeed: seedsMax })
      if (end.kind === 'passed') break
      if (end.kind === 'failed' && (await this.#passes(end.seed, forced))) {
        const { seed, invariant, message } = end
        return { mutant, outcome: 'caught', seeds: seed, foundBy: invariant, message }
      }
      if (end.kind === 'hung' && ++hangs === HANGS_MAX) return this.#notCaught(mutant, 'hung', end.seed)
      firstSeed = end.seed + 1
    }
    return this.#notCaught(mutant, hangs > 0 ? 'hung' : 'missed', seedsMax)
  }

  #notCaught(mutant: Mutant, outcome: 'missed' | 'hung', seeds: number): MutantResult {
    return { mutant, outcome, seeds, foundBy: undefined, message: undefined }
  }

  #passes(seed: number, forced: MutantTask['forced']): Promise<boolean> {
    const run = `${seed} ${JSON.stringify(forced)}`
    const task = { mutant: undefined, forced, firstSeed: seed, lastSeed: seed }
    const passes = this.#passesClean.get(run) ?? this.#run(task).then(({ kind }) => kind === 'passed')
    this.#passesClean.set(run, passes)
    return passes
  }

  #run(task: MutantTask): Promise<End> {
    const seedMsMax = this.#options.seedMsMax * (task.forced.links ? LINK_SEED_FACTOR : 1)
    const script = fileURLToPath(new URL('mutant-worker.js', import.meta.url))
    const worker = fork(script, [JSON.stringify(task)], { execArgv: workerFlags })
    return new Promise((resolve, reject) => {
      let seed = task.firstSeed
      let end: End = { kind: 'passed' }
      const giveUp = (): void => {
        end = { kind: 'hung', seed }
        worker.kill('SIGKILL')
      }
      let timer = setTimeout(giveUp, seedMsMax)
      worker.on('message', (message) => {
        const progress = message as MutantProgress
        if (progress.type === 'begins') {
          seed = progress.seed
          clearTimeout(timer)
          timer = setTimeout(giveUp, seedMsMax)
        } else if (progress.type === 'failed') {
          end = { kind: 'failed', seed: progress.seed, invariant: progress.invariant, message: progress.message }
        } else if (progress.type === 'unusable') {
          reject(new MutantError(progress.message))
        }
      })
      worker.once('error', reject)
      worker.once('exit', (code) => {
        clearTimeout(timer)
        if (end.kind === 'passed' && code !== 0) {
          end = { kind: 'failed', seed, invariant: 'crash', message: `the process exited with code ${code}` }
        }
        resolve(end)
      })
    })
  }
}
