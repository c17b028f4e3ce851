import type { Permission } from './call.ts'
import type { Operation } from './operation.ts'
import type { Schema } from './schema.ts'

export const ADMIN_API = '/admin/v1'

/**
 * The command line sends the cluster id in this header, because the port that it uses may belong to another cluster on
 * the same host.
 */
export const CLUSTER_HEADER = 'x-gregor-cluster'

export interface InputField {
  readonly name: string
  readonly schema: Schema
  readonly isRequired: boolean
  readonly in: 'path' | 'query' | 'body'
}

export interface OperationRoute {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  /** The path parameters come first, in the order of the path. */
  readonly fields: readonly InputField[]
}

export function routeOf({
  route,
  input: { properties = {}, required = [] }
}: Pick<Operation, 'route' | 'input'>): OperationRoute {
  const [method, path] = route.split(' ') as [OperationRoute['method'], string]
  const inPath = Array.from(path.matchAll(/\{(\w+)\}/g), ([, name]) => name!)
  const elsewhere = method === 'GET' || method === 'DELETE' ? 'query' : 'body'
  const fields = [...new Set([...inPath, ...Object.keys(properties)])].map((name): InputField => {
    const isInPath = inPath.includes(name)
    return {
      name,
      schema: properties[name]!,
      isRequired: isInPath || required.includes(name),
      in: isInPath ? 'path' : elsewhere
    }
  })
  return { method, path: `${ADMIN_API}${path}`, fields }
}

const resourceWords: Readonly<Record<keyof Permission, string>> = {
  cluster: 'the cluster',
  topic: 'the topic',
  group: 'the group',
  transactionalId: 'the transactional id',
  broker: 'the cluster (for a broker)'
}

/** For example "Describe on the cluster; Read on the topic". */
export function permissionText(permission: Permission): string {
  const parts = (Object.keys(permission) as (keyof Permission)[]).map(
    (resource) => `${[permission[resource]].flat().join(' and ')} on ${resourceWords[resource]}`
  )
  return parts.join('; ') || 'none'
}
