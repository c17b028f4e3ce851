import type { InputOf, ResultOf } from '@gregor/admin'
import type * as admin from '@gregor/admin/links'

/** The admin operations define the input and the result of each command. */
interface Operations {
  readonly create: typeof admin.createLink
  readonly alter: typeof admin.alterLink
  readonly status: typeof admin.describeLinks
  readonly verify: typeof admin.verifyLink
  readonly pause: typeof admin.pauseLink
  readonly resume: typeof admin.resumeLink
  readonly promote: typeof admin.promoteLink
  readonly failover: typeof admin.failOverLink
  readonly reverse: typeof admin.reverseLink
  readonly acknowledge: typeof admin.acknowledgeIncidents
  readonly delete: typeof admin.deleteLink
}

export type CommandKind = keyof Operations
export type LinkCommand<Kind extends CommandKind = CommandKind> = {
  [Each in Kind]: { readonly kind: Each } & InputOf<Operations[Each]>
}[Kind]
export type LinkResults = { readonly [Kind in CommandKind]: ResultOf<Operations[Kind]> }
export type LinkResult<Kind extends CommandKind = CommandKind> = LinkResults[Kind] | admin.Refusal

export type Change = InputOf<typeof admin.deleteLink>
export type ChangeResult = LinkResults['delete']
export type LinkSettings = Omit<LinkCommand<'create'>, 'kind' | 'bootstrap'> & Pick<LinkCommand<'reverse'>, 'bootstrap'>
export type TopicSelection = Pick<LinkCommand<'pause'>, 'topics' | 'excludedTopics'>
export type PartitionEnd = LinkResults['promote']['partitions'][number]
export type Divergence = LinkResults['reverse']['diverged'][number]
export type MirrorStatus = admin.LinkStatus['mirrors'][number]
export type StatusProblem = admin.LinkStatus['problems'][number]
