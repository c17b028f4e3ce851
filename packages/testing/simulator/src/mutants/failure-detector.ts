import type { Mutant } from './mutant.ts'

/** How long others may be silent. */
export const failureDetectorMutants: readonly Mutant[] = [
  {
    name: 'detector-knows-no-slow-peers',
    in: 'slowness',
    find: 'return Math.min(Math.max(1 + this.#delayMs / DOUBLING_DELAY_MS, gapMs / USUAL_GAP_MS), SLOWNESS_MAX);',
    replace: 'return 1;',
    breaks: 'A broker whose signs of life come late is taken for a dead one.',
    violates: ['E1']
  }
]
