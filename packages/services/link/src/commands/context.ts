import type { Refusal } from '@gregor/admin/links'
import { type BrokerId, pause } from '@gregor/base'
import { listText } from '@gregor/base/format'
import { KafkaError } from '@gregor/client'
import type { Link, LinkProblem } from '@gregor/metadata'
import type { LinkContext, StateCopier } from '../parts.ts'
import type { Removed, Saved } from '../records/core/removed.ts'
import { openSource, type Source, type SourceSettings, sourceProblem } from '../source.ts'

export type SourceCheck =
  | { readonly clusterId: string }
  | { readonly problem: LinkProblem; readonly namesBroker: boolean }

export interface CommandContext extends LinkContext {
  readonly state: Pick<StateCopier, 'report' | 'copyNow' | 'refresh' | 'compare' | 'handOverGroups'>
  /** Runs `checkSource` on a broker. Rejects with a KafkaError if the broker does not respond. */
  readonly checkSourceOn: (broker: BrokerId, link: SourceSettings) => Promise<SourceCheck>
  /** Makes a partition's leader save the records that a failover removes. */
  readonly saveRemovedOn: (broker: BrokerId, link: string, removed: Removed) => Promise<Saved>
  /** Aborted when the broker shuts down. */
  readonly stopping: AbortSignal
}

/** Ends a command with a `Refusal`. */
export class RefusedError extends Error implements Refusal {
  readonly refusal: Refusal['refusal']
  readonly problems: readonly LinkProblem[]

  constructor(refusal: Refusal['refusal'], ...problems: LinkProblem[]) {
    super(problems.map(({ message }) => message).join('; '))
    this.refusal = refusal
    this.problems = problems
  }
}

export const problem = (code: string, message: string, nextStep: string): LinkProblem => ({ code, message, nextStep })

/** The refusal for a command that a failure has interrupted. */
export function interrupted({ message, reason, retriable }: KafkaError): Refusal {
  if (reason === 'too-old') {
    const nextStep = 'Run the command again when all brokers have the same release.'
    return { refusal: 'unavailable', problems: [problem(reason, message, nextStep)] }
  }
  const nextStep = 'Check `gregor link status` and `gregor doctor`. It is safe to run the command again.'
  return { refusal: retriable ? 'unavailable' : 'conflict', problems: [problem('interrupted', message, nextStep)] }
}

export function refuseIfAny(problems: readonly LinkProblem[]): void {
  if (problems.length > 0) throw new RefusedError('conflict', ...problems)
}

/** Returns a single problem whose message ends with the names, or an empty list if there are no names. */
export const problemOf = (names: readonly string[], code: string, message: string, nextStep: string): LinkProblem[] =>
  names.length === 0 ? [] : [problem(code, `${message}: ${listText(names)}`, nextStep)]

export function requireLink({ image }: Pick<CommandContext, 'image'>, name: string): Link {
  const link = image.links.get(name)
  if (link !== undefined) return link
  const names = image.links.values().map((other) => other.name)
  const known = names.length === 0 ? 'This cluster has no links.' : `This cluster's links are: ${listText(names)}.`
  const nextStep = `${known} A link is stored in the cluster that receives the copy, so check --bootstrap.`
  throw new RefusedError('not-found', problem('no-such-link', `there is no link ${name}`, nextStep))
}

/** Waits between two polls. Ends the command if the broker is shutting down. */
export async function wait({ scheduler, stopping }: CommandContext, delayMs: number): Promise<void> {
  await pause(scheduler, delayMs, stopping)
  if (stopping.aborted) throw new KafkaError('the broker that manages links is shutting down')
}

/** If a request to the source fails, throws a RefusedError that names the cause. */
export const atSource = <Value>(link: SourceSettings, request: Promise<Value>): Promise<Value> =>
  request.catch((error: unknown) => {
    throw error instanceof KafkaError ? new RefusedError('conflict', sourceProblem(error, link)) : error
  })

export async function withSource<Value>(
  context: CommandContext,
  link: SourceSettings,
  use: (source: Source) => Promise<Value>
): Promise<Value> {
  const source = await atSource(link, openSource(context, link))
  try {
    return await use(source)
  } finally {
    source.close()
  }
}
