import type { TableVerification, Verification } from '@gregor/admin/connect'
import { asError, entryFile } from '@gregor/base'
import { HttpError, type HttpRequest, type HttpResponse, json, type Part } from '@gregor/http'
import { ChildError, ChildPool } from '@gregor/runtime/children'
import { maskText } from '../config/index.ts'
import { flavorOf } from '../connectors/database/plugins.ts'
import type { SourceOffset } from '../kit/index.ts'
import type { ValidationCall, VerificationCall } from '../runtime/calls.ts'
import type { CopyNames } from '../verify/catch-up.ts'
import { childSettings, resolveOn } from './child-settings.ts'
import { progressOf } from './copy-progress.ts'
import { inputsOf } from './job-inputs.ts'
import { isPostgresSource } from './snapshots.ts'
import { readState } from './state-topic.ts'
import { allConnectors, type Connector, connectorOf } from './stored-connectors.ts'

const processes: Part<ChildPool> = {
  open: ({ scheduler }) =>
    new ChildPool(scheduler, {
      entry: entryFile(import.meta.url, '../io/validation-process'),
      memoryBytes: 768 * 1024 ** 2,
      processesMax: 2,
      waitMs: 60_000,
      timeoutMs: 24 * 3_600_000
    }),
  close: (pool) => pool.close()
}

const isSink = ({ connector }: Connector): boolean => flavorOf(connector.class) !== undefined

/** Compares the tables that a Postgres source reads, or that a database sink writes, with their counterparts. */
export async function verifyConnector(request: HttpRequest): Promise<HttpResponse> {
  const chosen = await connectorOf(request)
  const { name } = chosen
  if (!isPostgresSource(chosen) && !isSink(chosen))
    throw new HttpError(400, `Connector ${name} is neither a Postgres source nor a database sink, so it has no copy.`)
  const connectors = await allConnectors(request)
  const sources = await Promise.all(
    connectors.filter(isPostgresSource).map(async (source) => ({ source, ...(await readState(request, source)) }))
  )
  const tables: TableVerification[] = []
  for (const sink of isSink(chosen) ? [chosen] : connectors.filter(isSink)) {
    const feeding = sources.filter(({ topics }) => topics.some(inputsOf(sink)))
    if (feeding.some(({ source }) => sink === chosen || source.name === name))
      tables.push(...(await verifySink(request, sink, feeding, chosen)))
  }
  if (tables.length === 0) {
    const gap = isSink(chosen)
      ? `No Postgres source of this cluster has written to the topics of ${name}`
      : `No database sink of this cluster reads a topic that ${name} has written to`
    throw new HttpError(409, `${gap}, so there is nothing to compare.`)
  }
  const verdicts = tables.map(({ verdict }) => verdict).filter((verdict) => verdict !== 'gone')
  const isEqual = verdicts.length > 0 && verdicts.every((verdict) => verdict === 'equal')
  return json({ name, isEqual, tables } satisfies Verification)
}

async function verifySink(
  request: HttpRequest,
  sink: Connector,
  sources: readonly { readonly source: Connector; readonly offsets: readonly SourceOffset[] }[],
  chosen: Connector
): Promise<TableVerification[]> {
  const call: VerificationCall = {
    sink: await callOf(request, sink),
    sources: await Promise.all(
      sources.map(async ({ source, offsets }) => ({
        ...(await callOf(request, source)),
        offsets,
        isChosen: chosen === sink || chosen.name === source.name
      }))
    )
  }
  const handlers = { 'connect.progress': (names: CopyNames) => progressOf(request, names) }
  try {
    const pool = request.node.part(processes)
    return (await pool.run({ signal: request.signal, handlers }, (child) =>
      child.call('verify', call)
    )) as TableVerification[]
  } catch (error) {
    if (error instanceof ChildError && error.reason === 'busy')
      throw new HttpError(503, 'This broker is already verifying two connectors. Try again later.')
    const secrets = [call.sink, ...call.sources].flatMap((one) => one.secrets)
    throw new HttpError(502, `The comparison failed. ${maskText(asError(error).message, secrets)}`)
  }
}

async function callOf(request: HttpRequest, { name, config }: Connector): Promise<ValidationCall> {
  const resolved = await resolveOn(request.node, config.config)
  if (resolved.problems[0]) throw new HttpError(400, `Connector ${name}: ${resolved.problems[0].message}`)
  return { name, ...(await childSettings(request, resolved)) }
}
