import { compareText } from '../../consumer/assignors/assignor.ts'
import type { SizedSubtopology } from '../topology/sizing.ts'
import { isKnownOffset, type TaskOffsets, type Tasks, type TaskSet } from './tasks.ts'

export interface StickyMember {
  readonly memberId: string
  readonly processId: string
  readonly tags: readonly { readonly key: string; readonly value: string }[]
  /** The member's part of the previous target assignment. */
  readonly previous: Tasks
  /** The active tasks that the member runs now. They differ from `previous` until the member has reconciled. */
  readonly running?: TaskSet
  readonly offsets: TaskOffsets
  /**
   * Undefined if the member uses heartbeat version 0. Such a member cannot report its lag and gets no warm-up tasks.
   */
  readonly endOffsets?: TaskOffsets | undefined
  /** Whether a warm-up task counts as caught up although its lag is unknown. */
  readonly hasFinishedWarmup?: (subtopologyId: string, partition: number) => boolean
}

export interface StickyInput {
  readonly members: readonly StickyMember[]
  readonly subtopologies: ReadonlyMap<string, SizedSubtopology>
  readonly standbyReplicas: number
  /**
   * The client tag keys for rack-aware assignment, most important first. A task's copies are spread across the values
   * of these tags.
   */
  readonly rackAwareTags: readonly string[]
  /** If undefined, tasks move immediately, without a warm-up. */
  readonly warmups?: WarmupSettings
}

export interface WarmupSettings {
  /** The maximum number of warm-up tasks in the group. */
  readonly replicas: number
  readonly acceptableLag: number
}

/** An instance of the application. Its threads share a state directory. */
export interface Process {
  /** The position of the process when sorted by member id. Used to break ties. */
  readonly rank: number
  readonly threads: Thread[]
  /** The value of each rack-aware tag. */
  readonly tags: readonly (string | undefined)[]
  /** The total number of active, standby and warm-up tasks across the process's threads. */
  load: number
}

export interface Thread {
  readonly member: StickyMember
  readonly process: Process
  load: number
}

export interface Task {
  readonly subtopologyId: string
  readonly partition: number
  readonly stateful: boolean
  runner: Thread | undefined
  formerOwner: Thread | undefined
  formerWarmup: Thread | undefined
  readonly formerStandbys: Thread[]
  /**
   * The processes that have local state for this task, each represented by one of its threads. Sorted by offset,
   * highest first.
   */
  readonly reports: { readonly thread: Thread; readonly offset: number }[]
  /** The result: the thread of the active task, followed by the threads of its standbys. */
  copies: Thread[]
  warmup: Thread | undefined
}

/** The assignor's working state. Nothing in it depends on the order of the input. */
export interface Model {
  readonly processes: readonly Process[]
  readonly threads: readonly Thread[]
  /** Sorted by subtopology and then by partition. */
  readonly tasks: readonly Task[]
}

export function buildModel({ members, subtopologies, rackAwareTags }: StickyInput): Model {
  const tasks: Task[] = []
  const tasksById = new Map<string, Task[]>()
  for (const subtopologyId of [...subtopologies.keys()].sort()) {
    const { taskCount, stateful } = subtopologies.get(subtopologyId)!
    const first = tasks.length
    for (let partition = 0; partition < taskCount; partition++) {
      tasks.push({
        subtopologyId,
        partition,
        stateful,
        runner: undefined,
        formerOwner: undefined,
        formerWarmup: undefined,
        formerStandbys: [],
        reports: [],
        copies: [],
        warmup: undefined
      })
    }
    tasksById.set(subtopologyId, tasks.slice(first))
  }

  const processes = new Map<string, Process>()
  const sorted = members.toSorted((left, right) => compareText(left.memberId, right.memberId))
  const threads = sorted.map((member) => {
    let process = processes.get(member.processId)
    if (process === undefined) {
      const tags = rackAwareTags.map((tag) => member.tags.find(({ key }) => key === tag)?.value)
      process = { rank: processes.size, threads: [], tags, load: 0 }
      processes.set(member.processId, process)
    }
    const thread = { member, process, load: 0 }
    process.threads.push(thread)
    addHistory(thread, tasksById)
    return thread
  })
  for (const process of processes.values()) addReports(process, tasksById)
  return { processes: [...processes.values()], threads, tasks }
}

function addHistory(thread: Thread, tasksById: ReadonlyMap<string, readonly Task[]>): void {
  const { previous, running } = thread.member
  const each = (set: TaskSet, visit: (task: Task) => void): void =>
    set.forEach((partitions, subtopologyId) => {
      const tasks = tasksById.get(subtopologyId) ?? []
      for (let index = 0; index < partitions.length; index++) {
        const task = tasks[partitions[index]!]
        if (task !== undefined) visit(task)
      }
    })
  each(previous.active, (task) => (task.formerOwner ??= thread))
  each(previous.standby, (task) => task.formerStandbys.push(thread))
  each(previous.warmup, (task) => (task.formerWarmup ??= thread))
  if (running !== undefined) each(running, (task) => (task.runner ??= thread))
}

/**
 * Every thread reports offsets for the whole state directory of its process, so only the report with the most entries
 * is used.
 */
function addReports({ threads }: Process, tasksById: ReadonlyMap<string, readonly Task[]>): void {
  const thread = threads.reduce((most, next) => (next.member.offsets.length > most.member.offsets.length ? next : most))
  thread.member.offsets.forEach(({ subtopologyId, partition, offset }) => {
    const task = tasksById.get(subtopologyId)?.[partition]
    if (task !== undefined && isKnownOffset(offset)) addReport(task, thread, offset)
  })
}

function addReport({ reports, stateful }: Task, thread: Thread, offset: number): void {
  if (!stateful) return
  let index = reports.length
  for (; index > 0 && reports[index - 1]!.offset < offset; index--) reports[index] = reports[index - 1]!
  reports[index] = { thread, offset }
}

export function addLoad(thread: Thread, change: number): void {
  thread.load += change
  thread.process.load += change
}

export function leastLoadedThread({ threads }: Process): Thread {
  let least = threads[0]!
  for (let index = 1; index < threads.length; index++) if (threads[index]!.load < least.load) least = threads[index]!
  return least
}
