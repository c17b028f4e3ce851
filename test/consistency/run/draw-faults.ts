import type { SeededRandom } from '@gregor/simulator'
import type { Fault } from './site.ts'

/** Yields faults forever. Each round contains every kind of fault once, in random order. */
export function* drawFaults(all: readonly Fault[], random: SeededRandom): Generator<Fault, never> {
  for (;;) {
    const left = [...all]
    while (left.length > 0) yield left.splice(random.int(left.length), 1)[0]!
  }
}
