import { groupBy, pause } from '@gregor/base'
import { unlessFailed } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import type { LinkPorts } from '../ports.ts'
import type { Problem } from './task.ts'
import type { TaskRunner } from './task-runner.ts'

export const NOT_COMPARED = 'not-compared'

const STORE_INTERVAL_MS = 1000
/** A message may contain an offset that changes all the time. */
const NUMBERS_INTERVAL_MS = 30_000
/** For each task and code. The metadata is in the memory of every broker, and each topic may have a difference. */
const STORED_MAX = 50

/**
 * The differences that a link's tasks have found. They are also stored in the link, because a failover may be run by a
 * broker that has never reached the source.
 */
export class KnownDifferences {
  readonly #ports: LinkPorts
  readonly #link: string
  readonly #runners: Readonly<Record<string, TaskRunner>>
  readonly #stop = new AbortController()

  constructor(ports: LinkPorts, link: string, runners: Readonly<Record<string, TaskRunner>>) {
    this.#ports = ports
    this.#link = link
    this.#runners = runners
    void this.#storeRegularly()
  }

  list(): Problem[] {
    const link = this.#ports.image.links.get(this.#link)
    if (link === undefined) return []
    const byTask = this.#byTask(link)
    const unknown = byTask.filter(([, found]) => found === undefined).map(([task]) => task)
    return [...byTask.flatMap(([, found]) => found ?? []), ...(unknown.length > 0 ? [notCompared(unknown)] : [])]
  }

  stop(): void {
    this.#stop.abort()
  }

  /** Once the link has ended, the clusters go their own ways, so only what differed until then is of interest. */
  #byTask(link: Link): [string, readonly Problem[] | undefined][] {
    if (link.state === 'ended') return Object.entries(link.differences ?? {})
    return Object.entries(this.#runners)
      .filter(([, runner]) => runner.findsDifferences(link))
      .map(([task, runner]) => [task, runner.differences ?? link.differences?.[task]])
  }

  async #storeRegularly(): Promise<void> {
    const { image, change, clock, scheduler } = this.#ports
    const { signal } = this.#stop
    for (let storedMs = -Infinity; !signal.aborted; await pause(scheduler, STORE_INTERVAL_MS, signal)) {
      const link = image.links.get(this.#link)
      if (link === undefined || link.state === 'ended') continue
      const differences = Object.fromEntries(
        this.#byTask(link).flatMap(([task, found]) => (found === undefined ? [] : [[task, shortened(found)]]))
      )
      const isRecent = clock.monotonicMs() - storedMs < NUMBERS_INTERVAL_MS
      const textOf = (value: object): string =>
        isRecent ? JSON.stringify(value).replaceAll(/\b\d+\b/g, '') : JSON.stringify(value)
      if (textOf(differences) === textOf(link.differences ?? {})) continue
      await unlessFailed(change({ kind: 'update-link', name: link.name, fields: { differences } }))
      storedMs = clock.monotonicMs()
    }
  }
}

/** The entry that stands for the rest has no topic, so it concerns every change of sides. */
const shortened = (differences: readonly Problem[]): Problem[] =>
  [...groupBy(differences, ({ code }) => code)].flatMap(([code, same]) => {
    if (same.length <= STORED_MAX) return same
    const message = `There are ${same.length - STORED_MAX + 1} more differences of this kind.`
    return [...same.slice(0, STORED_MAX - 1), { code, message, nextStep: '`gregor link verify` lists all of them.' }]
  })

const fullerNames: Readonly<Record<string, string>> = { topics: 'topic configs', users: 'users and quotas' }

/** Turns a name like `groupConfigs` into words. */
export const taskText = (task: string): string =>
  fullerNames[task] ?? task.replaceAll(/[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`)

const notCompared = (tasks: readonly string[]): Problem => ({
  code: NOT_COMPARED,
  message: `The link has not yet compared the following with the source, so more may differ: ${tasks.map(taskText).join(', ')}.`,
  nextStep: 'A running link does that within seconds of reaching the source. If the source is lost, check them by hand.'
})
