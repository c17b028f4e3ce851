import type { PartitionHealth } from '@gregor/admin/health'
import type { TopicFigures } from '@gregor/console-api/responses'
import { Ago, Dash, path, roughCountText, sizeText, Status, TextLink, type Tone } from '../../ui/index.ts'

const healths: Readonly<Record<PartitionHealth, readonly [Tone, string]>> = {
  inSync: ['ok', 'In sync'],
  underReplicated: ['warn', 'Under-replicated'],
  underMinIsr: ['bad', 'Rejects writes'],
  offline: ['bad', 'No leader']
}

/** Sorts the least healthy partitions first. */
export const healthRank = (health: PartitionHealth): number => -Object.keys(healths).indexOf(health)

export function Health({ health }: { readonly health: PartitionHealth }) {
  const [tone, words] = healths[health]
  return <Status tone={tone}>{words}</Status>
}

export function Size(props: { readonly bytes: number | null | undefined; readonly denied: string | undefined }) {
  const { bytes, denied } = props
  if (denied !== undefined)
    return (
      <span class="muted" title={`Missing permission: ${denied}`}>
        missing permission: Describe
      </span>
    )
  return bytes == null ? <Dash /> : <>{sizeText(bytes)}</>
}

interface Props {
  readonly figures: TopicFigures | undefined
}

export function Rate({ figures }: Props) {
  const rate = figures?.recordsPerSecond
  return rate == null ? <Dash /> : <span class={rate === 0 ? 'muted' : undefined}>{roughCountText(rate)}</span>
}

export function LastWrite({ figures }: Props) {
  const ms = figures?.lastWriteMs
  if (ms == null) return <Dash />
  return ms < 0 ? <span class="muted">no records</span> : <Ago ms={ms} />
}

export function Readers({ figures, max }: Props & { readonly max: number }) {
  const groups = figures?.groups
  if (groups == null) return <Dash />
  if (groups.length === 0) return <span class="muted">none</span>
  return (
    <span class="row readers">
      {groups.slice(0, max).map(({ group }) => (
        <TextLink key={group} href={path`#/groups/${group}`} value={group} />
      ))}
      {groups.length > max && <span class="muted nowrap">+{groups.length - max} more</span>}
    </span>
  )
}
