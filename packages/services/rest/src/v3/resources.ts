import { type HttpResponse, type HttpRequest, json, noContent, type Route } from '@gregor/http'
import { errors, RestCode, restError } from '../errors.ts'

/** The location of a resource in the API. Provides the URL and the resource name for links in responses. */
export class ResourcePath {
  readonly url: string
  readonly #name: string
  readonly #clusterId: string

  static ofCluster({ origin }: HttpRequest, clusterId: string): ResourcePath {
    return new ResourcePath(`${origin}/v3/clusters/${clusterId}`, `crn:///kafka=${clusterId}`, clusterId)
  }

  private constructor(url: string, name: string, clusterId: string) {
    this.url = url
    this.#name = name
    this.#clusterId = clusterId
  }

  /** `at('topic', 'a')` appends `topics/a` to this path. If there is no id, only the noun is appended. */
  at(noun: string, id?: string | number): ResourcePath {
    const [path, name] = id === undefined ? [noun, noun] : [`${noun}s/${encodeURIComponent(id)}`, `${noun}=${id}`]
    return new ResourcePath(`${this.url}/${path}`, `${this.#name}/${name}`, this.#clusterId)
  }

  get related(): { readonly related: string } {
    return { related: this.url }
  }

  resource<Content extends object>(kind: string, content: Content): Content {
    return { kind, metadata: { self: this.url, resource_name: this.#name }, cluster_id: this.#clusterId, ...content }
  }
}

export const listOf = (kind: string, { origin, url }: HttpRequest, data: readonly object[]): object => ({
  kind: `${kind}List`,
  metadata: { self: origin + url.split('?')[0], next: null },
  data
})

export const clusterIdOf = async ({ session }: HttpRequest): Promise<string> =>
  (await session.cluster.metadata([])).clusterId ?? ''

/** `cluster` is the location of the cluster in the request path. */
export type Handler<Result> = (request: HttpRequest, cluster: ResourcePath) => Promise<Result>

type Row = Pick<Route, 'path' | 'doc' | 'permission'>

/** Defines a route under `/v3/clusters/{cluster}`. If the handler returns nothing, the status is 204. */
export function clusterRoute(row: Row & Pick<Route, 'method'>, handle: Handler<HttpResponse | void>): Route {
  return {
    ...row,
    path: `/v3/clusters/{cluster}${row.path}`,
    async handle(request) {
      const id = await clusterIdOf(request)
      if (request.param('cluster') !== id)
        throw errors.notFound(
          `The id of this cluster is not ${request.param('cluster')}. GET /v3/clusters shows the correct id.`
        )
      return (await handle(request, ResourcePath.ofCluster(request, id))) ?? noContent
    }
  }
}

export const getRoute = (row: Row, find: Handler<object>): Route =>
  clusterRoute({ method: 'GET', ...row }, async (request, cluster) => json(await find(request, cluster)))

interface Collection<Item> {
  readonly kind: string
  readonly path: string
  /** The description on the reference page, for example 'the partitions of a topic'. */
  readonly what: string
  readonly permission: string
  /**
   * Describes how to address a single item. `path` is relative to the path of the list, and `keys` maps each path
   * parameter to a field of the item.
   */
  readonly item: {
    readonly path: string
    readonly keys: Readonly<Record<string, keyof Item>>
    readonly missing?: RestCode
  }
  readonly all: Handler<readonly Item[]>
}

export function collectionRoutes<Item extends object>(collection: Collection<Item>): Route[] {
  const { kind, path, what, permission, item, all } = collection
  const keys = Object.entries(item.keys)
  return [
    getRoute({ path, doc: `Lists ${what}.`, permission }, async (request, cluster) =>
      listOf(kind, request, await all(request, cluster))
    ),
    getRoute({ path: path + item.path, doc: `Shows one of ${what}.`, permission }, async (request, cluster) => {
      const found = (await all(request, cluster)).find((each) =>
        keys.every(([param, field]) => String(each[field]) === request.param(param))
      )
      if (found !== undefined) return found
      const wanted = keys.map(([param]) => `${param} ${request.param(param)}`).join(', ')
      const message = `There is no ${wanted} here. Request the parent path to list the existing items.`
      throw restError(item.missing ?? RestCode.notFound, message)
    })
  ]
}

/** PreparingRebalance becomes PREPARING_REBALANCE. */
export const constantCase = (name: string): string => name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase()
