import { KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { callAdminPort, urlWith } from './admin-port.ts'
import type { Call } from './call.ts'
import { tooOld } from './errors.ts'
import type { Operation } from './operation.ts'
import { CLUSTER_HEADER, type InputField, routeOf } from './route.ts'
import type { Session } from './session.ts'
import { validate } from './validate.ts'

type Row<Input, Result> = Omit<Operation, 'run' | 'input' | 'result'> &
  Call<Input, Result> & {
    /** Set if the previous release lacks the route. Its status 404 then means that the broker is too old. */
    readonly isNew?: true
  }

/**
 * Defines an operation that needs the state of a node. Inside a broker, it is a call to that node. On the command line,
 * it is a request to its own route under `/admin/v1`. The node's side is in the server package's table of calls.
 */
export function nodeOperation<Input, Result>(row: Row<Input, Result>): Operation<Input, Result> & Call<Input, Result> {
  return { ...row, run: (session, input) => session.call?.(row, input) ?? requestRoute(session, row, input) }
}

async function requestRoute<Input, Result>(session: Session, row: Row<Input, Result>, input: Input): Promise<Result> {
  const { method, path, fields } = routeOf(row)
  // A command may pass all of its options.
  const values = validate(row.input, input, { ignoresUnknown: true }) as Readonly<Record<string, string>>
  const valuesIn = (place: InputField['in']) =>
    Object.fromEntries(fields.filter((field) => field.in === place).map(({ name }) => [name, values[name]]))
  const filled = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(values[name]!))
  const clusterId = (await session.cluster.metadata([])).clusterId ?? ''
  const request = {
    method,
    url: urlWith(filled, valuesIn('query')),
    headers: { 'content-type': 'application/json', [CLUSTER_HEADER]: clusterId },
    body: method === 'GET' || method === 'DELETE' ? undefined : JSON.stringify(valuesIn('body')),
    timeoutMs: row.timeoutMs
  }
  try {
    // A broker of 0.3.0 ignores the header, and would run the command for the wrong cluster.
    return (await callAdminPort<Result>(session, request, row.isNew ? undefined : clusterId)).body
  } catch (error) {
    const isUnknown = row.isNew === true && error instanceof KafkaError && error.code === ErrorCode.RESOURCE_NOT_FOUND
    // A link command also answers with 404 if the link does not exist.
    throw isUnknown && error.reason !== 'link-refused'
      ? tooOld(`the broker is too old for ${method} ${path}; upgrade it`)
      : error
  }
}
