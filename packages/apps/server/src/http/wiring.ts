import type { HttpNode } from '@gregor/http'
import type { Recorder } from '../io/monitoring/recorder.ts'
import type { AdminSources } from '../node/admin/admin-responses.ts'
import type { RunningNode } from '../node/node.ts'

/**
 * The node components that routes can use. Call these functions only while handling a request, because the routes are
 * also used to generate the reference page, and no node exists at that time.
 */
export interface Wiring {
  readonly http: () => HttpNode
  readonly running: () => RunningNode
  readonly recorder: () => Recorder
  readonly metadataDir: () => string
  readonly sources: () => AdminSources
}
