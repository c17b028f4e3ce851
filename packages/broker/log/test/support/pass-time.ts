import type { ManualTime } from '../../../../../test/support/manual-time.ts'

/** Advances the time in small steps and runs any work that becomes due. */
export async function pass(time: ManualTime, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 50) {
    time.advance(50)
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
  }
}
