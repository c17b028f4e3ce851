import { isOrphan, type Link } from '@gregor/metadata'
import type { Source } from '../source.ts'
import { presenceOf } from '../state/vanished-topics.ts'
import { atSource, type CommandContext, wait } from './context.ts'
import { finish } from './failover.ts'
import { move, type NamedMirror, namesOf, orphanWarnings, selectReadOnly } from './mirrors.ts'
import type { LinkCommand, LinkResults, TopicSelection } from './types.ts'

/** Returns the selected read-only mirrors whose topics still exist at the source. */
export const selectLive = (context: CommandContext, link: string, selection: TopicSelection): NamedMirror[] =>
  selectReadOnly(context, link, selection).filter((mirror) => !isOrphan(mirror))

/** Waits until the link has confirmed each deletion that the source shows, which takes about two seconds. */
export async function awaitDeletions(
  context: CommandContext,
  source: Source,
  { link, selection, deadlineMs }: { link: Link; selection: TopicSelection; deadlineMs: number }
): Promise<void> {
  for (; context.clock.monotonicMs() < deadlineMs; await wait(context, 250)) {
    const mirrors = selectLive(context, link.name, selection)
    const { topics } = await atSource(link, source.cluster.metadata(namesOf(mirrors)))
    const listed = new Map(topics.map((topic) => [topic.name, topic]))
    const isGone = (mirror: NamedMirror): boolean => {
      const topic = context.image.topics.get(mirror.topicId)
      const presence = topic && presenceOf({ mirror, topic }, listed.get(mirror.topic))
      return presence === 'deleted' || presence === 'recreated'
    }
    if (!mirrors.some(isGone)) return
  }
}

/**
 * Completes a promotion by failing over the selected mirrors of deleted topics, which have nothing to wait for. If this
 * step is interrupted, the same command finishes it.
 */
export async function releaseOrphans(
  context: CommandContext,
  command: LinkCommand<'promote'>,
  result: LinkResults['promote']
): Promise<LinkResults['promote']> {
  const orphans = selectReadOnly(context, command.name, command).filter(isOrphan)
  if (orphans.length === 0) return result
  if (command.dryRun !== true) {
    await move(context, command.name, orphans, ({ problem }) => ({
      from: ['stopped'],
      state: 'closing',
      allowsTorn: true,
      problem,
      lostMs: 0
    }))
    await finish(context, command.name, orphans, false)
  }
  const topics = [...result.topics, ...namesOf(orphans)].sort()
  return { ...result, topics, warnings: [...result.warnings, ...orphanWarnings(orphans)] }
}
