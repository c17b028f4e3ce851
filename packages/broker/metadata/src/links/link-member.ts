/**
 * What a link asks of a coordinator:
 * - `copy`: these are the source's offsets. An offset of -1 means that the source has none.
 * - `reclaim`: the same, and the group has members for these topics at the source.
 * - `hand-over`: these mirrors are about to become writable, so store the source's offsets in any case.
 * - `rewind`: the records at the present offsets are being truncated.
 */
export type LinkAction = 'copy' | 'reclaim' | 'hand-over' | 'rewind'

const PREFIX = 'gregor-link@'

/** Release 0.3.0 expects a time after the prefix, before which it ignores the group's own commits. */
const suffixes: Readonly<Record<LinkAction, string>> = {
  copy: '',
  reclaim: 'reclaim',
  'hand-over': 'hand-over',
  rewind: String(Number.MAX_SAFE_INTEGER)
}

/** A link commits and fetches offsets with this member id and generation -1. */
export const linkMemberId = (action: LinkAction): string => PREFIX + suffixes[action]

/** The inverse of `linkMemberId`. Returns undefined for the id of an ordinary member. */
export function parseLinkMemberId(memberId: string | null): LinkAction | undefined {
  if (memberId?.startsWith(PREFIX) !== true) return undefined
  return (Object.keys(suffixes) as LinkAction[]).find((action) => linkMemberId(action) === memberId) ?? 'copy'
}
