const PREFIX = 'gregor-link@'

/**
 * A link commits offsets with this member id and generation -1, so that the coordinator can reject the commit if the
 * group has had members. `adoptedAtMs` is set after a link reversal, and tells the coordinator to ignore members from
 * before that time.
 */
export const linkMemberId = (adoptedAtMs: number | undefined): string => `${PREFIX}${adoptedAtMs ?? ''}`

/** The inverse of `linkMemberId`. Returns undefined for the id of an ordinary member. */
export function parseLinkMemberId(memberId: string): { readonly adoptedAtMs: number | undefined } | undefined {
  if (!memberId.startsWith(PREFIX)) return undefined
  const time = memberId.slice(PREFIX.length)
  return { adoptedAtMs: /^\d+$/.test(time) ? Number(time) : undefined }
}
