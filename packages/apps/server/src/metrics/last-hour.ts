import type { History } from '@gregor/admin/health'

export const SAMPLE_EVERY_MS = 10_000
const SAMPLES_MAX = 360

/** A ring buffer of samples, using 1.4 KB per series. */
export class LastHour {
  readonly #timesMs = new Float64Array(SAMPLES_MAX)
  readonly #series = new Map<string, Float32Array>()
  #count = 0

  /** If a series is missing from `values` or its value is NaN, the series has a gap at this sample. */
  add(timeMs: number, values: Readonly<Record<string, number>>): void {
    const slot = this.#count++ % SAMPLES_MAX
    this.#timesMs[slot] = Math.round(timeMs / SAMPLE_EVERY_MS) * SAMPLE_EVERY_MS
    for (const name of Object.keys(values)) {
      if (!this.#series.has(name)) this.#series.set(name, new Float32Array(SAMPLES_MAX).fill(Number.NaN))
    }
    for (const [name, ring] of this.#series) ring[slot] = values[name] ?? Number.NaN
  }

  /** Returns the samples, oldest first. */
  read(): History {
    const length = Math.min(this.#count, SAMPLES_MAX)
    const slots = Array.from({ length }, (_, index) => (this.#count - length + index) % SAMPLES_MAX)
    const valuesOf = (ring: Float32Array) => slots.map((slot) => (Number.isFinite(ring[slot]) ? ring[slot]! : null))
    return {
      timesMs: slots.map((slot) => this.#timesMs[slot]!),
      series: Object.fromEntries(Array.from(this.#series, ([name, ring]) => [name, valuesOf(ring)]))
    }
  }
}
