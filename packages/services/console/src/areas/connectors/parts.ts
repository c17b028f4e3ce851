import type { JobPermissions } from '@gregor/console-api/responses'
import { path, useResource } from '../../ui/index.ts'

export const connectorsLink = { label: 'Connectors', href: '#/connectors' }

export const connectorPath = (name: string): string => path`/connect/connectors/${name}`

/**
 * Returns the missing permission, if any. Changing a connector requires the same permission as changing another user's
 * job.
 */
export const useDenied = (): string | undefined =>
  useResource<JobPermissions>('job-permissions').data?.denied.changeOthers
