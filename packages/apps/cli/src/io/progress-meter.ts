import { fstatSync } from 'node:fs'
import type { WriteStream } from 'node:tty'
import { progressLine } from '../format/progress.ts'

/** Shorter work shows no meter. */
const QUIET_MS = 1000
const REDRAW_MS = 200
const CLEAR_LINE = '\r\u001B[K'

/** A progress line at the bottom of a terminal. It disappears before other output, and at the end. */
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

  /** Updates the meter; `total` is undefined when it is unknown. */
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
 * Whether a meter on stderr disturbs no other use of the terminal: a person sees it, does not type records there, and no other
 * program of a pipe writes to it.
 */
export function meterFits(): boolean {
  if (!process.stderr.isTTY) return false
  return process.stdout.isTTY ? !process.stdin.isTTY : isFile(1)
}

function isFile(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).isFile()
  } catch {
    return false
  }
}
