import type { NodeCall } from '@gregor/runtime/calls'
import type { LinkContext } from '../parts.ts'
import { configuredGroups } from './configured-groups.ts'
import { cutCalls } from './cut.ts'
import { jobCalls } from './jobs.ts'
import type { SourceCallContext } from './source-call.ts'
import { serveUsers } from './users.ts'

/** The calls that this cluster answers as the source of another cluster's link. */
export const sourceCalls = (context: LinkContext): NodeCall<SourceCallContext>[] => [
  configuredGroups(context.image),
  ...cutCalls(context),
  serveUsers(context),
  ...jobCalls(context)
]
