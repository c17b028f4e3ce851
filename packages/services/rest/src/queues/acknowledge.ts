import { groupBy } from '@gregor/base'
import { KafkaError, type Outcome, type Verdict } from '@gregor/client'
import { type Answer, errorBody, HttpError, type HttpRequest, json, RETRY_TIMEOUT_MS, rights } from '@gregor/http'
import { refusal, RestCode, restErrorOf } from '../errors.ts'
import { queueMembers } from './queue-members.ts'
import { type Receipt, receiptsIn, receiptText } from './receipts.ts'
import { shareConfigOf } from './share-config.ts'
import { requireRights } from './take.ts'

/** Whole lines have the values of their records. */
const BODY_BYTES_MAX = 16 << 20

/** What came of some receipts. */
interface Result {
  /** For how many of them it was done. */
  readonly records: number
  /** After a renewal. */
  readonly lockMs?: number | undefined
  readonly failedReceipts?: readonly string[] | undefined
  readonly error?: HttpError | undefined
}

/** Each receipt goes to the broker that has issued it, and succeeds or fails on its own. */
export async function acknowledge(request: HttpRequest, verdict: Verdict): Promise<Answer> {
  const group = request.param('group')
  request.caller.require(rights.group.read, group)
  // A leader refuses this like the renewal of a lock that is lost, but the receipt still counts.
  if (verdict === 'renew' && !shareConfigOf(request.node, group)['share.renew.acknowledge.enable'])
    throw refusal(
      RestCode.conflict,
      `Group ${group} allows no renewals. Set its share.renew.acknowledge.enable to true.`
    )
  const receipts = await receiptsIn(await request.body(BODY_BYTES_MAX))
  const results = [...groupBy(receipts, ({ broker }) => broker)].flatMap(([broker, own]) =>
    broker === request.node.nodeId || request.isForwarded
      ? own.map((receipt) => here(request, receipt, verdict).catch(failure([receipt])))
      : at(broker, request, own).catch(failure(own))
  )
  return answerOf(await Promise.all(results))
}

function answerOf(results: readonly Result[]): Answer {
  const records = results.reduce((sum, result) => sum + result.records, 0)
  const lockMs = results.find((result) => result.lockMs !== undefined)?.lockMs
  const errors = results.flatMap(({ error }) => error ?? [])
  // The status says whether sending the failed receipts again may help.
  const error = errors.find(({ status }) => status === 503) ?? errors[0]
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
  if (membership === undefined) throw lost(`${principal} holds no record of group ${group} with it`)
  requireRights(request, membership)
  const outcome = await membership.member.acknowledge(receipt.lock, verdict)
  if (outcome.status !== 'done') throw errorOf(outcome)
  return { records: 1, lockMs: verdict === 'renew' ? outcome.lockMs : undefined }
}

function errorOf(outcome: Exclude<Outcome, { status: 'done' }>): Error {
  if (outcome.status === 'lost') return lost(outcome.why)
  const { why, errorCode } = outcome
  const message = `The leader has not confirmed it: ${why}. If it had no effect, the record is delivered again.`
  return new KafkaError(message, errorCode === undefined ? {} : { code: errorCode })
}

async function at(broker: number, request: HttpRequest, receipts: readonly Receipt[]): Promise<Result> {
  const { caller, node, url, signal } = request
  const isAlive = [...node.metadata.image.brokers.values()].some(({ id, fenced }) => id === broker && !fenced)
  if (!isAlive) throw lost(`its lock has ended with broker ${broker}`)
  const body = receipts.map(receiptText).join('\n')
  const answer = await caller.askBroker(broker, { method: 'POST', url, body, signal, timeoutMs: RETRY_TIMEOUT_MS })
  const told = JSON.parse(answer.body.toString()) as Partial<Result> & ReturnType<typeof errorBody>
  const error =
    answer.status === 200 ? undefined : new HttpError(answer.status, told.message, { code: told.error_code })
  if (told.records === undefined) throw error
  return { records: told.records, lockMs: told.lockMs, failedReceipts: told.failedReceipts, error }
}

const lost = (why: string): HttpError =>
  refusal(
    RestCode.lockLost,
    `The receipt is void: ${why}. Nothing was changed. Unless the record is done or has had its last try, it is delivered again.`
  )
