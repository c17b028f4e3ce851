import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

export interface ForbiddenBucket {
  /** The broker settings for using this bucket. */
  readonly settings: Readonly<Record<string, string>>
  close(): void
}

/** Starts an object store that denies all requests, as S3 does when the credentials lack permissions. */
export async function startForbiddenBucket(): Promise<ForbiddenBucket> {
  const server = createServer((request, response) => {
    request.resume()
    response.writeHead(403).end('<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    settings: {
      'remote.log.storage.system.enable': 'true',
      'remote.log.manager.task.interval.ms': '500',
      'gregor.tier.bucket': 'cold',
      'gregor.tier.endpoint': `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      'gregor.tier.access.key.id': 'key',
      'gregor.tier.secret.access.key': 'secret'
    },
    close: () => server.close().closeAllConnections()
  }
}
