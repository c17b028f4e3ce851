import type { TaskContext as JobContext, TableReport } from '@gregor/jobs'
import type { TaskContext } from '../kit/index.ts'
import { type StateRecord, type StoredTable, tableRecord } from './stored-offsets.ts'

const REPORT_INTERVAL_MS = 100
const REASON_CHARACTERS_MAX = 2500

type Ports = Pick<JobContext, 'report' | 'pause' | 'task'> & { readonly job: { readonly id: string } }

/**
 * Sends a task's details and the states of its tables to the broker, at a limited rate. The tables' states are also
 * stored, so that the status can show them while the connector has no process.
 */
export class TaskStatus {
  readonly #ports: Ports
  readonly #mask: (text: string) => string
  readonly #tables = new Map<string, TableReport>()
  /** The stored tables that this task has not reported yet. */
  readonly #inherited = new Set<string>()
  readonly #unsent = new Set<string>()
  readonly #unsaved = new Set<string>()
  #details = {}
  #isDue = false
  #isSending = false
  /** Called when `takeUnsaved` has something to return. */
  onUnsaved: (() => void) | undefined

  constructor(ports: Ports, stored: readonly StoredTable[], mask: (text: string) => string) {
    this.#ports = ports
    this.#mask = mask
    for (const { owner, task, table } of stored) {
      if (task !== ports.task) continue
      if (owner !== ports.job.id) this.#unsaved.add(table.name)
      else {
        this.#tables.set(table.name, table)
        this.#inherited.add(table.name)
        this.#unsent.add(table.name)
      }
    }
  }

  readonly report: TaskContext['report'] = (more) => {
    this.#details = { ...this.#details, ...more }
    void this.#send()
  }

  readonly reportTable: TaskContext['reportTable'] = (name, state) => {
    this.#inherited.delete(name)
    const before = this.#tables.get(name)
    const reason = state?.reason && this.#mask(state.reason).slice(0, REASON_CHARACTERS_MAX)
    const isSame = before?.state === state?.state && before?.reason === reason
    if (isSame && before?.rows === state?.rows) return
    if (state === null) this.#tables.delete(name)
    else this.#tables.set(name, { name, ...state, ...(reason !== undefined && { reason }) })
    this.#unsent.add(name)
    void this.#send()
    if (isSame) return
    this.#unsaved.add(name)
    this.onUnsaved?.()
  }

  /** Returns why the previous instance of the task had stopped a table, unless the table has been reported since. */
  inheritedStop(name: string): string | undefined {
    const table = this.#tables.get(name)
    return this.#inherited.has(name) && table?.state === 'stopped' ? table.reason : undefined
  }

  /** Call this once the task has reported all of its tables. */
  dropInherited(): void {
    for (const name of this.#inherited) this.reportTable(name, null)
  }

  /** Returns the records that the caller must write to the state topic. */
  takeUnsaved(): StateRecord[] {
    const { job, task } = this.#ports
    const records = Array.from(this.#unsaved, (name) => tableRecord(job.id, task, name, this.#tables.get(name)))
    this.#unsaved.clear()
    return records
  }

  async #send(): Promise<void> {
    this.#isDue = true
    if (this.#isSending) return
    this.#isSending = true
    // The first report waits for the others of the same turn, so that the status never shows only some of them.
    await Promise.resolve()
    for (; this.#takeDue(); await this.#ports.pause(REPORT_INTERVAL_MS)) {
      const changedTables = Array.from(this.#unsent, (name) => this.#tables.get(name) ?? { name, state: null })
      this.#unsent.clear()
      this.#ports.report({ phase: 'running', details: this.#details, changedTables })
    }
    this.#isSending = false
  }

  #takeDue(): boolean {
    const isDue = this.#isDue
    this.#isDue = false
    return isDue
  }
}
