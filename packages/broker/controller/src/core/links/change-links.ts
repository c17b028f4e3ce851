import { err, ok, unreachable } from '@gregor/base'
import {
  aclText,
  gregorVersion,
  isReadOnly,
  kinds,
  type Link,
  LINK_LEVEL,
  type LinkChange,
  type LinkIncident,
  type MetadataRecord,
  mirrorsOf,
  ownedAclsOf,
  recoveryPointRecords,
  releasedSettings
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { raiseFeature } from '../feature-levels.ts'
import { type Operation, type Refusal, reject } from '../outcome.ts'
import { PRODUCER_ID_RANGE } from '../producer-ids.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import type { Consequences } from '../tier/tier-configs.ts'
import { copyAcls } from './copy-acls.ts'
import { copySettings } from './copy-settings.ts'
import { disownedAcl } from './link-rules.ts'
import { copyJobs } from './linked-jobs.ts'
import { moveMirrors, raiseEpochs } from './mirror-states.ts'
import { addMirror, updateMirror } from './mirror-topics.ts'
import { storeCuts, withoutCut } from './store-cuts.ts'

/** A link stores only this many recent incidents. The broker logs contain all of them. */
const INCIDENTS_MAX = 100

/**
 * The response is undefined on success. A broker resends a change if the response is lost, so every change is
 * idempotent.
 */
export function changeLinks(change: LinkChange): Operation<Refusal | undefined> {
  return (state, context) => {
    const decided = decide(state, change, context)
    return decided.ok ? { records: decided.value, response: undefined } : { records: [], response: decided.error }
  }
}

function decide(state: ControllerState, change: LinkChange, context: OperationContext): Consequences {
  const { image } = state
  const withLink = (name: string, then: (link: Link) => Consequences): Consequences => {
    const link = image.links.get(name)
    return link === undefined ? reject(ErrorCode.RESOURCE_NOT_FOUND, `Link ${name} does not exist`) : then(link)
  }
  switch (change.kind) {
    case 'create-link':
      return createLink(state, change.link, context)
    case 'reverse-link':
      return reverseLink(state, change, context)
    case 'update-link':
      return withLink(change.name, (link) => {
        const unset = Object.fromEntries(change.unset?.map((field) => [field, undefined]) ?? [])
        return ok([kinds.links.record(link.name, { ...link, ...change.fields, ...unset })])
      })
    case 'delete-link':
      return deleteLink(state, change.name)
    case 'add-mirror':
      return withLink(change.link, (link) => addMirror(state, link, change.topic, context))
    case 'update-mirror':
      return updateMirror(state, change, context)
    case 'move-mirrors':
      return withLink(change.link, (link) => moveMirrors(state, link, change, context))
    case 'raise-epochs':
      return raiseEpochs(state, change)
    case 'copy-acls':
      return withLink(change.link, (link) => copyAcls(state, link, change.acls))
    case 'copy-settings':
      return withLink(change.link, (link) => copySettings(state, link, change.settings, context))
    case 'copy-jobs':
      return withLink(change.link, (link) => ok(copyJobs(link, change.jobs)))
    case 'add-incident':
      return withLink(change.link, ({ name }) => {
        const oldest = image.incidents
          .values(name)
          .toSorted((left, right) => right.atMs - left.atMs)
          .slice(INCIDENTS_MAX - 1)
        return ok([
          ...oldest.map((old) => kinds.incidents.record(name, incidentKey(old), undefined)),
          kinds.incidents.record(name, incidentKey(change.incident), change.incident)
        ])
      })
    case 'store-recovery-points':
      return withLink(change.link, ({ name }) => ok(recoveryPointRecords(image, name, change.points)))
    case 'forget-recovery-point':
      return ok([
        kinds.recoveryPoints.record(change.link, change.topicId, undefined),
        ...withoutCut(image, change.link, change.topicId)
      ])
    case 'store-cuts':
      return storeCuts(state, change)
    case 'forget-cut':
      return ok(withoutCut(image, change.link, change.topicId))
    case 'clear-incidents':
      return withLink(change.link, ({ name }) => ok(withoutIncidents(state, name)))
    default:
      return unreachable(change)
  }
}

function createLink(state: ControllerState, link: Link, context: OperationContext): Consequences {
  const existing = state.image.links.get(link.name)
  if (existing !== undefined) {
    const isRetry = JSON.stringify({ ...existing, differences: undefined }) === JSON.stringify(link)
    return isRetry ? ok([]) : reject(ErrorCode.DUPLICATE_RESOURCE, `Link ${link.name} already exists`)
  }
  const raised = raiseFeature(state, gregorVersion, LINK_LEVEL)
  if ('code' in raised) return err(raised)
  return ok([...raised, ...ownProducerIdRange(state, context), kinds.links.record(link.name, link)])
}

function reverseLink(
  state: ControllerState,
  { link, topics, removedAcls }: LinkChange & { readonly kind: 'reverse-link' },
  context: OperationContext
): Consequences {
  const { image } = state
  const stored = image.links.get(link.name)
    ? ok([kinds.links.record(link.name, link)])
    : createLink(state, link, context)
  const records: MetadataRecord[] = []
  for (const step of [stored, ...topics.map((topic) => addMirror(state, link, topic, context))]) {
    if (!step.ok) return step
    for (const record of step.value) records.push(record)
  }
  for (const acl of removedAcls)
    if (image.acls.has(aclText(acl))) records.push({ type: 'removeAcl', acl }, ...disownedAcl(state, aclText(acl)))
  return ok(records)
}

/** This limit keeps producer ids far below 2⁵³, even if the cluster has inherited high ids from a restore. */
const PRODUCER_ID_RANGES = 2 ** 19

/** Moves the cluster's producer ids to a random range, once. See `ambiguousProducerIdsEnd`. */
function ownProducerIdRange({ image }: ControllerState, { random }: OperationContext): MetadataRecord[] {
  if (image.ambiguousProducerIdsEnd.get() !== undefined) return []
  const range = Math.floor(image.nextProducerId / PRODUCER_ID_RANGE) + 1 + random.int(PRODUCER_ID_RANGES)
  return [
    kinds.ambiguousProducerIdsEnd.record(image.nextProducerId),
    { type: 'producerIds', nextProducerId: range * PRODUCER_ID_RANGE }
  ]
}

function deleteLink(state: ControllerState, name: string): Consequences {
  const { image } = state
  if (image.links.get(name) === undefined) return ok([])
  const mirror = mirrorsOf(image, name).find(isReadOnly)
  if (mirror !== undefined) {
    const topic = image.topics.get(mirror.topicId)!.name
    return reject(
      ErrorCode.POLICY_VIOLATION,
      `Topic ${topic} is still a mirror of link ${name}. Promote the link's topics or fail them over first`
    )
  }
  const released = ownedAclsOf(image, name).map((acl) => kinds.aclOwners.record(acl, undefined))
  return ok([
    ...withoutIncidents(state, name),
    ...released,
    ...releasedSettings(image, name),
    ...recoveryPointRecords(image, name, []),
    ...image.cuts.entries(name).flatMap(([, topicId]) => withoutCut(image, name, topicId)),
    kinds.links.record(name, undefined)
  ])
}

const withoutIncidents = ({ image }: ControllerState, link: string): MetadataRecord[] =>
  image.incidents.entries(link).map(([, key]) => kinds.incidents.record(link, key, undefined))

const incidentKey = ({ code, topic, partition }: LinkIncident): string => `${code} ${topic} ${partition ?? ''}`
