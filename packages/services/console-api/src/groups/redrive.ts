import * as s from '@gregor/admin/schema'
import { redriveLetters, type RedriveTotals } from '@gregor/admin/queues'
import { count, sentence } from '@gregor/base/format'
import { ConfigResourceType } from '@gregor/config'
import { type HttpNode, type HttpRequest, permissions } from '@gregor/http'
import { redriveGroupOf } from '@gregor/protocol'
import { shareConfigOf } from '@gregor/rest'
import { asBroker } from '@gregor/runtime'
import { bodyOf } from '../input.ts'
import type { RedriveResponse } from './responses.ts'

export async function redrive(request: HttpRequest, group: string): Promise<RedriveResponse> {
  const { caller, node } = request
  caller.require(permissions.group.read, redriveGroupOf(group))
  const { records } = await bodyOf(request, s.object({ records: s.array(s.name(), undefined, { min: 1 }) }))
  // The session of the request would end if the user left the page between the sending and the marking of a message.
  const session = caller.openSession()
  const remarks: string[] = []
  const remark = (line: string): void => void remarks.push(sentence(line))
  const totals = await asBroker(node, (lockSession) =>
    redriveLetters({ ...session, remark }, { group, records, execute: true, lockSession })
  ).finally(session.close)
  const { sent, sentBefore } = totals
  if (sent > 0) caller.changed({ operation: 'Redrive', resource: `group ${group}`, details: records.join(', ') })
  return { sent: sent + sentBefore, failures: [...failuresOf(totals), ...remarks] }
}

function failuresOf({ gone, aborted, refused, rejection }: RedriveTotals): string[] {
  const reasons = [
    [gone, 'the original record was deleted, and the dead letter does not contain a copy'],
    [aborted, 'the producer aborted the transaction'],
    [refused, rejection]
  ] as const
  return reasons.flatMap(([messages, why]) =>
    messages === 0 ? [] : `${count(messages, 'message')} could not be sent: ${why}.`
  )
}

/** Returns the share groups that write their dead letters to a topic. The result is not filtered by permissions. */
export function deadLetterGroups(node: HttpNode, topic: string): string[] {
  return [...node.metadata.image.configResources()]
    .filter(({ type }) => type === ConfigResourceType.group)
    .map(({ name }) => name)
    .filter((group) => shareConfigOf(node, group)['errors.deadletterqueue.topic.name'] === topic)
}
