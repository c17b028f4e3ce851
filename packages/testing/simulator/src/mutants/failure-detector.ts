import type { Mutant } from './mutant.ts'

export const failureDetectorMutants: readonly Mutant[] = [
  {
    name: 'detector-knows-no-slow-peers',
    in: 'slowness',
    find: 'return Math.min(Math.max(1 + this.#delayMs / DOUBLING_DELAY_MS, gapMs / USUAL_GAP_MS), SLOWNESS_MAX);',
    replace: 'return 1;',
    breaks: 'A broker whose heartbeats arrive late is considered dead.',
    violates: ['E1']
  }
]
