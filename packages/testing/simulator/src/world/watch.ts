import { asError } from '@gregor/base'
import type { RaftWrite } from '@gregor/controller'
import type { RaftMessage } from 'raft-ts'
import type { BucketChange, Checker, ObservedNode } from '../types.ts'

/** Forwards events to all checkers and keeps the first failure. */
export class Watch {
  #checkers: readonly Checker[] = []
  #paused: readonly Checker[] = []
  /** The keys of the objects that were written while the checkers were paused. */
  #unseenKeys: ReadonlySet<string> = new Set()
  failure: Error | undefined

  watch(checkers: readonly Checker[]): void {
    this.#checkers = checkers
  }

  /** Hides all events from the checkers until `resume` is called. */
  pause(): void {
    this.#paused = this.#checkers
    this.#checkers = []
  }

  resume(unseenKeys: ReadonlySet<string>): void {
    this.#checkers = this.#paused
    this.#unseenKeys = unseenKeys
  }

  fail(error: unknown): void {
    this.failure ??= asError(error)
  }

  started(node: ObservedNode): void {
    this.#notify((checker) => checker.started?.(node))
    node.running?.controller.onDelta((delta, image) => this.#notify((checker) => checker.applied?.(node, delta, image)))
  }

  stopped(node: ObservedNode): void {
    this.#notify((checker) => checker.stopped?.(node))
  }

  raftSent(node: ObservedNode, message: RaftMessage): void {
    this.#notify((checker) => checker.raftSent?.(node, message))
  }

  raftWritten(node: ObservedNode, write: RaftWrite): void {
    this.#notify((checker) => checker.raftWritten?.(node, write))
  }

  bucketChanged(change: BucketChange): void {
    if (this.#unseenKeys.has(change.key)) return
    this.#notify((checker) => checker.bucketChanged?.(change))
  }

  /** This is by far the most frequently called hook. */
  afterEvent(node: ObservedNode): void {
    if (this.failure !== undefined) return
    try {
      for (const checker of this.#checkers) checker.afterEvent?.(node)
    } catch (error) {
      this.fail(error)
    }
  }

  async atEnd(): Promise<void> {
    for (const checker of this.#checkers) {
      if (this.failure !== undefined) return
      try {
        await checker.atEnd?.()
      } catch (error) {
        this.fail(error)
      }
    }
  }

  #notify(notify: (checker: Checker) => void): void {
    if (this.failure !== undefined) return
    try {
      for (const checker of this.#checkers) notify(checker)
    } catch (error) {
      this.fail(error)
    }
  }
}
