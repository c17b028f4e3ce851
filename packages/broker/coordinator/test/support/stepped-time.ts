import { ManualTime } from '../../../../../test/support/manual-time.ts'

/** Manual time in which deferred work, too, runs only when a test says so. */
export class SteppedTime extends ManualTime {
  readonly #deferred: (() => void)[] = []

  override defer(task: () => void): void {
    this.#deferred.push(task)
  }

  /** Runs deferred work until there is none left. */
  runDeferred(): void {
    for (let task = this.#deferred.shift(); task !== undefined; task = this.#deferred.shift()) task()
  }

  override advance(durationMs: number): void {
    this.runDeferred()
    super.advance(durationMs)
  }

  protected override runNext(endMs: number): boolean {
    const ran = super.runNext(endMs)
    this.runDeferred()
    return ran
  }
}
