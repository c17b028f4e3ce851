import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LocalClusterLayout } from '@gregor/server'

/** The simulated faults of a broker's machine. */
export interface Machine {
  /** If true, every sync and every O_DSYNC write fails with EIO. */
  readonly syncsFail: boolean
  /** How far the wall clock is ahead of the real time. A negative value means that the clock is behind. */
  readonly clockAheadMs: number
}

const sound: Machine = { syncsFail: false, clockAheadMs: 0 }

/** Controls the simulated machines of the brokers. A new process starts without faults. */
export class Machines {
  /** A module to preload into each broker process. */
  static readonly preload = new URL('machine-preload.mjs', import.meta.url).href
  readonly #folder: string

  private constructor(folder: string) {
    this.#folder = folder
  }

  static async open({ folder }: Pick<LocalClusterLayout, 'folder'>): Promise<Machines> {
    const machines = join(folder, 'machines')
    await mkdir(machines)
    return new Machines(machines)
  }

  /** The environment variables that tell a broker process where to read its faults. */
  get environment(): Record<string, string> {
    return { GREGOR_TEST_MACHINES: this.#folder }
  }

  /**
   * Sets the faults of a broker's machine and notifies the process with `signal`. Any fault that is not listed is
   * cleared.
   */
  async change(id: number, change: Partial<Machine>, signal: (name: 'SIGUSR2') => void): Promise<void> {
    await writeFile(join(this.#folder, `${id}.json`), JSON.stringify({ ...sound, ...change }))
    signal('SIGUSR2')
  }
}
