import type { NodeCall } from '@gregor/runtime/calls'
import type { LinkContext } from '../parts.ts'

/** The calls that this cluster answers as the source of another cluster's link. */
export const sourceCalls = (_context: LinkContext): NodeCall[] => []
