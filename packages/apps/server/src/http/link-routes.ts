import { validate } from '@gregor/admin'
import { linkCommandPath, linkStatusPath } from '@gregor/admin/links'
import { asError } from '@gregor/base'
import { HttpError, type HttpRequest, json, permissions, type Route } from '@gregor/http'
import type { LinkCommand, LinkResult } from '@gregor/link'
import { hasLinks } from '@gregor/metadata'
import { requireCluster } from './require-cluster.ts'
import type { Wiring } from './wiring.ts'

export const routes = (wiring: Wiring): readonly Route[] => [
  {
    method: 'GET',
    path: linkStatusPath,
    doc: 'Returns the status of all links, or of the link given by `?name=NAME`, for `gregor link status`.',
    permission: 'Describe on the cluster',
    async handle(request) {
      requireCluster(request)
      request.caller.require(permissions.cluster.describe)
      const name = request.query.get('name') ?? undefined
      // Health checks call this route regularly, so avoid loading the link code on a broker that has no links.
      if (name === undefined && !hasLinks(request.node.metadata.image)) return json({ links: [] })
      return json(await run(wiring, { kind: 'status', name }))
    }
  },
  {
    method: 'POST',
    path: `${linkCommandPath}/{kind}`,
    doc: 'Runs one of the other `gregor link` commands. Programs should use the [admin API](admin-api.md) instead.',
    permission: 'Alter on the cluster',
    async handle(request) {
      requireCluster(request)
      request.caller.require(permissions.cluster.alter)
      const command = await commandOf(request)
      const result = await run(wiring, command)
      const { kind, name, ...details } = command
      // Record an interrupted command too, because it may have taken effect or another broker may finish it.
      if (details.dryRun !== true && !('refusal' in result && result.refusal !== 'unavailable')) {
        const operation = `${kind[0]!.toUpperCase()}${kind.slice(1)}Link`
        request.caller.changed({ operation, resource: `link ${name}`, details: JSON.stringify(details) })
      }
      return json(result)
    }
  }
]

async function commandOf(request: HttpRequest): Promise<Exclude<LinkCommand, { kind: 'status' }>> {
  const kind = request.param('kind')
  const { operations } = await import('@gregor/admin/operations')
  const operation = operations.find(({ name }) => name === `link ${kind}` && kind !== 'status')
  if (operation === undefined) throw new HttpError(400, `This broker has no command "link ${kind}".`)
  return { ...(validate(operation.input, (await request.json()) ?? {}) as object), kind } as never
}

function run(wiring: Wiring, command: LinkCommand): Promise<LinkResult> {
  return wiring
    .running()
    .links.run(command)
    .catch((error: unknown) => {
      const nextStep = 'Check `gregor link status` in a few seconds. It is safe to run the command again.'
      return { refusal: 'unavailable', problems: [{ code: 'interrupted', message: asError(error).message, nextStep }] }
    })
}
