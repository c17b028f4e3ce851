import { ManualTime } from '../../../../../test/support/manual-time.ts'

/** A manual clock that lets all promises settle after each timer fires. */
export class SettlingTime extends ManualTime {
  override defer(task: () => void): void {
    this.after(0, task)
  }

  async pass(durationMs: number): Promise<void> {
    const endMs = this.nowMs + durationMs
    await settle()
    while (this.runNext(endMs)) await settle()
    this.nowMs = endMs
  }

  /** Advances the time until `condition` is true, and fails after `limitMs`. */
  async until(condition: () => boolean, limitMs = 20_000): Promise<void> {
    const deadlineMs = this.nowMs + limitMs
    await settle()
    while (!condition()) {
      if (this.nowMs >= deadlineMs) throw new Error(`not within ${limitMs} ms: ${condition.toString()}`)
      await this.pass(10)
    }
  }
}

/** Runs all pending promise callbacks. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 30; turn++) await Promise.resolve()
}
