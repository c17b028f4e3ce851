import type { ResultOf } from '@gregor/admin'
import type { describeLinks } from '@gregor/admin/links'

export type LinkRow = ResultOf<typeof describeLinks>['links'][number]
export type MirrorRow = LinkRow['mirrors'][number]

export interface LinksResponse {
  readonly links: readonly LinkRow[]
  /** An address of this cluster. A link involves two clusters, so each command must name its cluster. */
  readonly bootstrap: string
}
