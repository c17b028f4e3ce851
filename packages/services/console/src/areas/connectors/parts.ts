import type { JobPermissions } from '@gregor/console-api/responses'
import { path, useResource } from '../../ui/index.ts'

export const connectorsLink = { label: 'Connectors', href: '#/connectors' }

export const connectorPath = (name: string): string => path`/connect/connectors/${name}`

/** Returns the missing permission. A change to any connector needs the same one as a change to another user's job. */
export const useDenied = (): string | undefined =>
  useResource<JobPermissions>('job-permissions').data?.denied.changeOthers
