import * as s from '@gregor/admin/schema'
import { ConfigResourceType } from '@gregor/config'
import type { MetadataImage } from '@gregor/metadata'
import { nodeCall, permissions } from '@gregor/runtime/calls'
import type { SourceCallContext } from './source-call.ts'

export const configuredGroupsCall = {
  name: 'source.configured-groups',
  runsOn: 'any broker',
  permission: {},
  input: s.object({}),
  result: s.array(s.string())
} as const

/** Lists the groups that have configs. ListConfigResources does too, but needs a permission on the whole cluster. */
export const configuredGroups = (image: MetadataImage) =>
  nodeCall({
    ...configuredGroupsCall,
    run: ({ caller }: SourceCallContext) =>
      [...image.configResources()]
        .filter(({ type, name }) => type === ConfigResourceType.group && caller.may(permissions.group.describe, name))
        .map(({ name }) => name)
  })
