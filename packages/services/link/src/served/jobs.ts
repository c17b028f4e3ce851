import type { JobOffer } from '@gregor/admin/jobs'
import * as s from '@gregor/admin/schema'
import type { ClientContext } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import { nodeCall } from '@gregor/runtime/calls'
import type { LinkPorts } from '../ports.ts'
import { callSource, type SourceCallContext } from './source-call.ts'

type Ports = Pick<LinkPorts, 'jobs' | 'image'>

const halter = s.object({ clusterId: s.string(), link: s.string() })

const offerCall = ({ jobs }: Ports) =>
  nodeCall({
    name: 'source.jobs',
    runsOn: 'any broker',
    permission: {},
    input: s.object({ by: halter }),
    result: s.opaque<JobOffer>(),
    run: async ({ caller }: SourceCallContext, { by }) =>
      (await jobs?.offer(caller, by)) ?? { jobs: [], mayHalt: false }
  })

const haltCall = ({ jobs }: Ports) =>
  nodeCall({
    name: 'source.halt-jobs',
    runsOn: 'any broker',
    permission: { cluster: 'Alter' },
    input: s.object({ by: halter, names: s.array(s.string()), isHalted: s.boolean() }),
    result: s.boolean(),
    async run({ caller }: SourceCallContext, { by, names, isHalted }) {
      await jobs?.halt(names, by, isHalted, caller)
      return true
    }
  })

export const jobCalls = (ports: Ports) => [offerCall(ports), haltCall(ports)]

export const halterOf = ({ image }: Ports, link: string) => ({ clusterId: image.clusterId ?? '', link })

/** Resolves with undefined if the source is Kafka or an older Gregor. */
export const readJobOffer = (ports: Ports, source: ClientContext, { name }: Pick<Link, 'name'>) =>
  callSource(source, offerCall(ports), { by: halterOf(ports, name) })

/** Pauses jobs at the source, or resumes those that this link has paused. Resolves with undefined if the source cannot. */
export const haltAtSource = (ports: Ports, source: ClientContext, link: string, names: string[], isHalted: boolean) =>
  callSource(source, haltCall(ports), { by: halterOf(ports, link), names, isHalted })
