import { fstatSync } from 'node:fs'
import type { WriteStream } from 'node:tty'
import { progressLine } from '../format/progress.ts'

/** The meter appears only after this delay. */
const QUIET_MS = 1000
const REDRAW_MS = 200
const CLEAR_LINE = '\r\u001B[K'

/** A progress line at the bottom of a terminal. It is cleared before other output, and when the work is done. */
export class ProgressMeter {
  readonly #output: Pick<WriteStream, 'write'>
  readonly #nowMs: () => number
  #startedMs: number | undefined
  #drawnMs = -Infinity
  #shown = false

  constructor(output: Pick<WriteStream, 'write'>, nowMs: () => number) {
    this.#output = output
    this.#nowMs = nowMs
  }

  show(done: number, total: number | undefined): void {
    const nowMs = this.#nowMs()
    this.#startedMs ??= nowMs
    const elapsedMs = nowMs - this.#startedMs
    if (elapsedMs < QUIET_MS || nowMs - this.#drawnMs < REDRAW_MS) return
    this.#drawnMs = nowMs
    this.#shown = true
    this.#output.write(`${CLEAR_LINE}${progressLine({ done, total, elapsedMs })}`)
  }

  clear(): void {
    if (!this.#shown) return
    this.#shown = false
    this.#output.write(CLEAR_LINE)
  }
}

/**
 * True if stderr is a terminal that is free to show the meter. The terminal is not free if the user is typing records
 * into it, or if another program in the pipeline is using it.
 */
export function meterFits(): boolean {
  if (!process.stderr.isTTY) return false
  return process.stdout.isTTY ? !process.stdin.isTTY : isFile(1)
}

export function isFile(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).isFile()
  } catch {
    return false
  }
}
