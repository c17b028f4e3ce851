import { groupBy } from '@gregor/base'
import { KafkaError, type Outcome, type Verdict } from '@gregor/client'
import { type HttpResponse, errorBody, HttpError, type HttpRequest, json, permissions } from '@gregor/http'
import { RETRY_TIMEOUT_MS } from '@gregor/runtime'
import { errors, restErrorOf } from '../errors.ts'
import { queueMembers } from './queue-members.ts'
import { type Receipt, receiptLines, receiptsIn, receiptText } from './receipts.ts'
import { shareConfigOf } from './share-config.ts'
import { requirePermissions } from './take.ts'

/** The limit is large because the body may contain entire lines from a `take` response, including the record values. */
const BODY_BYTES_MAX = 16 << 20

interface Result {
  readonly records: number
  /** The new lock duration, set only for a renewal. */
  readonly lockMs?: number | undefined
  readonly failedReceipts?: readonly string[] | undefined
  readonly error?: HttpError | undefined
}

/** Sends each receipt to the broker that issued it. Receipts succeed or fail independently. */
export async function acknowledge(request: HttpRequest, verdict: Verdict): Promise<HttpResponse> {
  const group = request.param('group')
  request.caller.require(permissions.group.read, group)
  // Check up front that the group allows renewals. Otherwise, the leader would report that the lock was lost, even
  // though the receipt is still valid.
  if (verdict === 'renew' && !shareConfigOf(request.node, group)['share.renew.acknowledge.enable'])
    throw errors.conflict(
      `Group ${group} does not allow lock renewals. Set its share.renew.acknowledge.enable to true.`
    )
  const reason = request.query.get('reason') || undefined
  if (reason !== undefined && !isFailure(verdict))
    throw errors.malformed(`"reason" has no effect on ${verdict}. Send it with release or reject.`)
  const receipts = await receiptsIn(await request.body(BODY_BYTES_MAX), reason)
  const results = [...groupBy(receipts, ({ broker }) => broker)].flatMap(([broker, own]) =>
    broker === request.node.nodeId || request.isForwarded
      ? own.map((receipt) => here(request, receipt, verdict).catch(failure([receipt])))
      : at(broker, request, own).catch(failure(own))
  )
  return responseOf(await Promise.all(results))
}

const isFailure = (verdict: Verdict): boolean => verdict === 'release' || verdict === 'reject'

function responseOf(results: readonly Result[]): HttpResponse {
  const records = results.reduce((sum, result) => sum + result.records, 0)
  const lockMs = results.find((result) => result.lockMs !== undefined)?.lockMs
  const failures = results.flatMap(({ error }) => error ?? [])
  // Prefer a 503, so that the client can tell from the status whether a retry may help.
  const error = failures.find(({ status }) => status === 503) ?? failures[0]
  if (error === undefined) return json({ records, lockMs })
  const failedReceipts = results.flatMap((result) => result.failedReceipts ?? [])
  return json({ ...errorBody(error), records, lockMs, failedReceipts }, error)
}

const failure =
  (receipts: readonly Receipt[]) =>
  (error: unknown): Result => ({ records: 0, failedReceipts: receipts.map(receiptText), error: restErrorOf(error) })

async function here(request: HttpRequest, receipt: Receipt, verdict: Verdict): Promise<Result> {
  const { principal } = request.caller
  const group = request.param('group')
  const membership = request.node.part(queueMembers).find(receipt.member, { principal, group })
  if (membership === undefined) throw lost(`it does not match any record that ${principal} holds in group ${group}`)
  requirePermissions(request, membership)
  const outcome = await membership.member.acknowledge(
    receipt.lock,
    verdict,
    isFailure(verdict) ? receipt.reason : undefined
  )
  if (outcome.status !== 'done') throw errorOf(outcome)
  return { records: 1, lockMs: verdict === 'renew' ? outcome.lockMs : undefined }
}

function errorOf(outcome: Exclude<Outcome, { status: 'done' }>): Error {
  if (outcome.status === 'lost') return lost(outcome.why)
  const { why, errorCode } = outcome
  const message = `The leader did not confirm the acknowledgement: ${why}. If it did not take effect, the record will be delivered again.`
  return new KafkaError(message, errorCode === undefined ? {} : { code: errorCode })
}

async function at(broker: number, request: HttpRequest, receipts: readonly Receipt[]): Promise<Result> {
  const { caller, node, url, signal } = request
  const isAlive = [...node.metadata.image.brokers.values()].some(({ id, fenced }) => id === broker && !fenced)
  if (!isAlive) throw lost(`its lock on broker ${broker} no longer exists`)
  const body = receiptLines(receipts)
  const response = await caller.askBroker(broker, { method: 'POST', url, body, signal, timeoutMs: RETRY_TIMEOUT_MS })
  const remote = JSON.parse(response.body.toString()) as Partial<Result> & ReturnType<typeof errorBody>
  const error =
    response.status === 200 ? undefined : new HttpError(response.status, remote.message, { code: remote.error_code })
  if (remote.records === undefined) throw error
  return { records: remote.records, lockMs: remote.lockMs, failedReceipts: remote.failedReceipts, error }
}

const lost = (why: string): HttpError =>
  errors.lockLost(
    `The receipt is no longer valid: ${why}. Nothing was changed. The record will be delivered again unless it has been processed or has reached its delivery limit.`
  )
