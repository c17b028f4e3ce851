import type { TopicRow } from '@gregor/console-api/responses'
import { Badge, Callout, TextLink, withQuery } from '../../ui/index.ts'

interface Props {
  readonly topic: TopicRow
}

export const TopicBadges = ({ topic: { isInternal, mirror } }: Props) => (
  <>
    {isInternal && <Badge>internal</Badge>} {mirror && <Badge tone="info">mirror</Badge>}
  </>
)

export function MirrorNote({ topic: { name, mirror } }: Props) {
  if (mirror === null) return null
  return (
    <Callout>
      This topic is a read-only mirror of link{' '}
      <TextLink href={withQuery('#/links', { search: name })} value={mirror.link} />. Its records, its partitions and
      most configs come from the source cluster, so change them there.
      {mirror.forwardsWrites && ' The link forwards writes to the source.'}
    </Callout>
  )
}

/** Some actions are possible only at a mirror's source. Returns the reason why they are disabled for this topic. */
export const whyMirrored = ({ mirror }: TopicRow): string | undefined =>
  mirror === null ? undefined : `Read-only mirror of link ${mirror.link}`

export const whyNoWrites = (topic: TopicRow): string | undefined =>
  topic.mirror?.forwardsWrites === true ? undefined : whyMirrored(topic)
