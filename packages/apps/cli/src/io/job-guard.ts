import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'

/** Remembers the last line of its input, and kills those process groups when the input ends. */
const script = `trap '' HUP INT TERM
while read -r line; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group" 2>/dev/null; done`

/**
 * Kills the commands of a worker that dies without running any code, as by SIGKILL. The broker gives their jobs to other workers
 * at once, and a command that lived on would run beside the next job of its key. The guard is a shell that reads a pipe which
 * only the worker holds open.
 */
export class JobGuard {
  readonly #groups = new Set<number>()
  readonly #onFailure: (error: Error) => void
  #shell: ChildProcess | undefined

  /** `onFailure` is called once if the guard cannot be started. */
  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure
    this.#shell = this.#start()
  }

  /** Guards the process group that a command leads, until the command ends. */
  watch(command: ChildProcess): void {
    const { pid } = command
    if (pid === undefined) return
    this.#groups.add(pid)
    this.#update()
    command.once('exit', () => {
      this.#groups.delete(pid)
      this.#update()
    })
  }

  #update(): void {
    this.#shell ??= this.#start()
    this.#shell.stdin?.write(`${[...this.#groups].join(' ')}\n`)
  }

  #start(): ChildProcess {
    // In a session of its own, so that a signal to the worker's process group spares it.
    const shell = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true, env: {} })
    shell.once('error', this.#onFailure).once('exit', () => (this.#shell = undefined))
    shell.unref()
    const input = shell.stdin as Socket | null
    input?.on('error', () => {}).unref()
    return shell
  }
}
