import { pause, unreachable } from '@gregor/base'
import { KafkaError, unlessFailed } from '@gregor/client'
import { type Link, linkManagerOf } from '@gregor/metadata'
import type { LinkPart } from '../parts.ts'
import { openSource } from '../source.ts'
import { Verifications } from '../verify/verifications.ts'
import { alter } from './alter.ts'
import { type CommandContext, interrupted, problem, RefusedError, requireLink } from './context.ts'
import { create } from './create.ts'
import { releaseOrphans } from './deleted-topics.ts'
import { failingOver, failover, resumeFailover } from './failover.ts'
import { fencedInVain, removeFence } from './fence.ts'
import { acknowledge, deleteLink, pauseLink, resumeLink } from './manage.ts'
import { namedMirrors, selectReadOnly } from './mirrors.ts'
import { promote, rollBack } from './promote.ts'
import { reverse } from './reverse.ts'
import { status } from './status.ts'
import type { CommandKind, LinkCommand, LinkResult } from './types.ts'

const RECOVERY_INTERVAL_MS = 1000

/**
 * Runs commands on the broker that manages links. It also recovers from interrupted commands: a promotion is rolled
 * back and its fence is removed, and a failover is finished.
 */
export class Commands implements LinkPart {
  readonly #context: CommandContext
  readonly #verifications: Verifications
  readonly #stop = new AbortController()
  /** The command that is changing each link. */
  readonly #running = new Map<string, CommandKind>()
  /** The recovery step that is in progress for each link. Commands wait for it. */
  readonly #recovering = new Map<string, Promise<void>>()
  readonly #unfencing = new Set<string>()

  constructor(context: Omit<CommandContext, 'stopping'>) {
    // A broker that no longer manages links must not interfere with the broker that now does.
    const change: CommandContext['change'] = async (request) => {
      this.#requireManager()
      await context.change(request)
    }
    this.#context = { ...context, change, stopping: this.#stop.signal }
    this.#verifications = new Verifications(this.#context)
    void this.#recoverRegularly()
  }

  /** A broker that starts to manage links runs recovery immediately, because forwarded writes may be waiting. */
  apply({ brokers }: Parameters<LinkPart['apply']>[0]): void {
    if (brokers.length > 0) this.#recoverAll()
  }

  stop(): Promise<void> {
    this.#stop.abort()
    return Promise.resolve()
  }

  async run(command: LinkCommand): Promise<LinkResult> {
    try {
      if (command.kind === 'verify') return await this.#verifications.step(command)
      return command.kind === 'status' ? await status(this.#context, command) : await this.#change(command)
    } catch (error) {
      if (error instanceof RefusedError) return { refusal: error.refusal, problems: error.problems }
      if (!(error instanceof KafkaError)) throw error
      return interrupted(error)
    }
  }

  async #change(command: Exclude<LinkCommand, { kind: 'status' | 'verify' }>): Promise<LinkResult> {
    const { name, kind } = command
    this.#requireManager()
    const other = this.#running.get(name)
    if (other !== undefined)
      throw new RefusedError(
        'conflict',
        problem('busy', `a ${other} command is running for link ${name}`, 'Try again when it has finished.')
      )
    this.#running.set(name, kind)
    try {
      await this.#recovering.get(name)
      await this.#settle(name)
      const result = await dispatch(this.#context, command)
      if (command.dryRun !== true)
        this.#context.logger.info({ link: name, command: kind }, 'A command has changed a link')
      return result
    } finally {
      this.#running.delete(name)
    }
  }

  get #isManager(): boolean {
    return !this.#stop.signal.aborted && linkManagerOf(this.#context.image) === this.#context.nodeId
  }

  #requireManager(): void {
    if (!this.#isManager) throw new KafkaError(`broker ${this.#context.nodeId} no longer manages links`)
  }

  async #recoverRegularly(): Promise<void> {
    const { scheduler, stopping } = this.#context
    for (; !stopping.aborted; await pause(scheduler, RECOVERY_INTERVAL_MS, stopping)) this.#recoverAll()
  }

  #recoverAll(): void {
    if (!this.#isManager) return
    for (const link of this.#context.image.links.values()) {
      void this.#whileIdle(link.name, () => this.#settle(link.name))
      if (this.#staleFences(link).length > 0) void this.#unfence(link)
    }
  }

  /** Skips the step if the link is busy. A step that is skipped or fails is repeated in the next round. */
  async #whileIdle(name: string, step: () => Promise<void>): Promise<void> {
    if (this.#running.has(name) || this.#recovering.has(name)) return
    const recovering = step().catch((error: unknown) => this.#log(name, error))
    this.#recovering.set(name, recovering)
    await recovering
    this.#recovering.delete(name)
  }

  async #settle(name: string): Promise<void> {
    const context = this.#context
    if (context.image.links.get(name) === undefined) return
    await rollBack(context, name)
    const mirrors = failingOver(context, name)
    if (mirrors.length > 0)
      await resumeFailover(context, name, mirrors, mirrors.length === selectReadOnly(context, name, {}).length)
  }

  #staleFences(link: Link): string[] {
    return link.fencedTopics === undefined ? [] : fencedInVain(link, namedMirrors(this.#context, link.name))
  }

  /** Connects to the source before locking the link, so that an unreachable source does not delay a failover. */
  async #unfence(link: Link): Promise<void> {
    const { name } = link
    const context = this.#context
    if (this.#unfencing.has(name) || this.#running.has(name)) return
    this.#unfencing.add(name)
    try {
      const source = await unlessFailed(openSource(context, link))
      if (source === undefined) return
      await this.#recovering.get(name)
      await this.#whileIdle(name, async () =>
        removeFence(context, source, name, this.#staleFences(requireLink(context, name)))
      )
      source.close()
    } catch (error) {
      this.#log(name, error)
    } finally {
      this.#unfencing.delete(name)
    }
  }

  #log(link: string, error: unknown): void {
    const level = error instanceof KafkaError || error instanceof RefusedError ? 'debug' : 'error'
    this.#context.logger[level]({ link, err: error }, 'Could not complete an interrupted link command')
  }
}

function dispatch(
  context: CommandContext,
  command: Exclude<LinkCommand, { kind: 'status' | 'verify' }>
): Promise<LinkResult> {
  switch (command.kind) {
    case 'create':
      return create(context, command)
    case 'alter':
      return alter(context, command)
    case 'pause':
      return pauseLink(context, command)
    case 'resume':
      return resumeLink(context, command)
    case 'promote':
      return promote(context, command).then((result) => releaseOrphans(context, command, result))
    case 'failover':
      return failover(context, command)
    case 'reverse':
      return reverse(context, command)
    case 'acknowledge':
      return acknowledge(context, command)
    case 'delete':
      return deleteLink(context, command)
    default:
      return unreachable(command)
  }
}
