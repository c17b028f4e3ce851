import { ManualTime } from '../../../../../test/support/manual-time.ts'

/** A manual clock. Deferred work runs only when the test triggers it. */
export class SteppedTime extends ManualTime {
  readonly #deferred: (() => void)[] = []

  override defer(task: () => void): void {
    this.#deferred.push(task)
  }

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
