import { addCoverage, noCoverage, type ScanProgress, type ScanStop } from '@gregor/console-api/responses'
import { signal, type Signal } from '@preact/signals'
import { after, type ApiError, asApiError } from '../../ui/index.ts'
import { eventsOf, isTransient, RETRY_MS } from './stream.ts'
import type { Question } from './view.ts'

export interface SearchState extends Pick<
  ScanProgress,
  'rows' | 'notes' | 'rest' | 'reachedMs' | 'filter' | 'coverage'
> {
  readonly passed: bigint
  readonly left: bigint
  /** Undefined while the search is running. */
  readonly stop?: ScanStop | 'stopped' | undefined
  readonly error?: ApiError | undefined
}

const NOTES_MAX = 5

/** Runs the scans that fill one page. When a scan stops, its rows are kept and the next scan resumes from there. */
export class Search {
  readonly state: Signal<SearchState>
  readonly #topic: string
  readonly #question: Question
  #running = new AbortController()

  constructor(topic: string, question: Question, range: string) {
    this.#topic = topic
    this.#question = question
    this.state = signal({
      rows: [],
      notes: [],
      rest: range,
      reachedMs: null,
      passed: 0n,
      left: 0n,
      coverage: noCoverage()
    })
  }

  resume(): void {
    this.#running.abort()
    this.#running = new AbortController()
    const abort = this.#running.signal
    this.#update({ stop: undefined })
    this.#scan(abort).catch((thrown: unknown) => {
      if (abort.aborted) return
      const error = asApiError(thrown)
      this.#update({ error, stop: isTransient(error) ? undefined : 'stopped' })
      if (!isTransient(error)) return
      const cancelRetry = after(RETRY_MS, () => this.resume())
      abort.addEventListener('abort', cancelRetry)
    })
  }

  stop(): void {
    this.#running.abort()
    this.#update({ stop: 'stopped' })
  }

  async #scan(abort: AbortSignal): Promise<void> {
    const before = this.state.peek()
    const body = { ...this.#question, range: before.rest, rowsMax: this.#question.rowsMax - before.rows.length }
    if (body.rowsMax === 0) return this.#update({ stop: 'full', error: undefined })
    for await (const { data } of eventsOf('scan', this.#topic, body, abort)) {
      const { rows, notes } = this.state.peek()
      this.state.value = {
        ...data,
        rows: [...rows, ...data.rows],
        notes: [...new Set([...notes, ...data.notes])].slice(-NOTES_MAX),
        coverage: addCoverage(before.coverage, data.coverage),
        passed: before.passed + BigInt(data.passed),
        left: BigInt(data.left)
      }
      if (data.stop !== undefined) return
    }
  }

  #update(changes: Partial<SearchState>): void {
    this.state.value = { ...this.state.peek(), ...changes }
  }
}
