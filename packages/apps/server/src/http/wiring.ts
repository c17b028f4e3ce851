import type { HttpNode } from '@gregor/http'
import type { Recorder } from '../io/recorder.ts'
import type { AdminSources } from '../node/admin-responses.ts'
import type { RunningNode } from '../node/node.ts'

/**
 * What the routes of a package may be connected to. They are functions, to be called only while a request is handled: the
 * reference page lists the routes without a node.
 */
export interface Wiring {
  readonly http: () => HttpNode
  readonly running: () => RunningNode
  readonly recorder: () => Recorder
  readonly sources: () => AdminSources
}
