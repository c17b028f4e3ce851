import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'

/** Each input line lists process groups. When the input ends, the script kills the groups on the last line. */
const script = `trap '' HUP INT TERM
while read -r line; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group" 2>/dev/null; done`

/**
 * Kills a worker's commands if the worker dies without cleaning up, for example on SIGKILL. The broker redelivers the
 * messages immediately, so a command that survived would run concurrently with the one for the key's next message. The
 * guard is a shell that reads from a pipe that only the worker holds open.
 */
export class CommandGuard {
  readonly #groups = new Set<number>()
  readonly #onFailure: (error: Error) => void
  #shell: ChildProcess | undefined

  /** `onFailure` is called once if the guard cannot be started. */
  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure
    this.#shell = this.#start()
  }

  /** Guards the command's process group until the command exits. */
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
    // The shell gets its own session, so that a signal to the worker's process group does not reach it.
    const shell = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true, env: {} })
    shell.once('error', this.#onFailure).once('exit', () => (this.#shell = undefined))
    shell.unref()
    const input = shell.stdin as Socket | null
    input?.on('error', () => {}).unref()
    return shell
  }
}
