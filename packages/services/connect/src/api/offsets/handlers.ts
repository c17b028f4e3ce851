import { isJsonArray, isJsonObject, type Json, parseJson, printJson } from '@gregor/data'
import { content, HttpError, type HttpRequest, type HttpResponse, json } from '@gregor/http'
import { jobsOf } from '@gregor/jobs'
import type { OffsetFields, SourceOffset } from '../../kit/index.ts'
import { fieldsOf, fieldsText } from '../../runtime/stored-offsets.ts'
import { connectorOf } from '../stored-connectors.ts'
import { offsetStoreOf } from './offset-store.ts'
import type { OffsetStore } from './ports.ts'

/** The JSON is built as text because a position, such as an LSN, may not fit in a JavaScript number. */
export async function readOffsets(request: HttpRequest): Promise<HttpResponse> {
  const offsets = await offsetStoreOf(request, await connectorOf(request)).read()
  const textOf = (fields: OffsetFields | null): string => fieldsText(Object.entries(fields ?? {}))
  const items = offsets.map(({ partition, offset }) => `{"partition":${textOf(partition)},"offset":${textOf(offset)}}`)
  return content('application/json', `{"offsets":[${items.join(',')}]}`)
}

export async function alterOffsets(request: HttpRequest): Promise<HttpResponse> {
  const offsets = offsetsIn(String(await request.jsonText()))
  return change(request, 'altered', (store) => store.alter(offsets))
}

export const resetOffsets = (request: HttpRequest): Promise<HttpResponse> =>
  change(request, 'reset', (store) => store.reset())

async function change(
  request: HttpRequest,
  verb: string,
  apply: (store: OffsetStore) => Promise<void>
): Promise<HttpResponse> {
  const { node, caller } = request
  const connector = await connectorOf(request)
  jobsOf(request.node).refuseCopy(connector.name)
  if (connector.target !== 'stopped') {
    throw new HttpError(
      400,
      `Connectors must be in the STOPPED state before their offsets can be modified. Stop it with \`gregor connectors stop ${connector.name}\` or PUT /connectors/${connector.name}/stop.`
    )
  }
  const jobs = jobsOf(node)
  // This waits until the tasks have ended, in case the request that stopped them is still running.
  await jobs.setTarget(caller, connector.name, 'stopped')
  await apply(offsetStoreOf(request, connector))
  await jobs.renew(caller, connector)
  return json({ message: `The offsets for this connector have been ${verb} successfully` })
}

function offsetsIn(text: string): SourceOffset[] {
  const body = parseJson(text)
  if (!body.ok) throw new HttpError(400, `The body is not JSON: ${body.error}`)
  const offsets = isJsonObject(body.value) ? body.value.get('offsets') : undefined
  if (offsets === undefined || !isJsonArray(offsets) || offsets.length === 0) {
    throw new HttpError(400, 'Partitions / offsets need to be provided for an alter offsets request')
  }
  return offsets.map((item) => {
    const [partition, offset] = ['partition', 'offset'].map((name) => (isJsonObject(item) ? item.get(name) : undefined))
    return { partition: fieldsIn(partition), offset: offset === null ? null : fieldsIn(offset) }
  })
}

function fieldsIn(value: Json | undefined): OffsetFields {
  if (
    value !== undefined &&
    isJsonObject(value) &&
    ![...value.values()].some((one) => isJsonObject(one) || isJsonArray(one))
  ) {
    return fieldsOf(printJson(value))
  }
  throw new HttpError(
    400,
    'Each item needs "partition" and "offset", as objects without nested values. A null offset removes the item.'
  )
}
