import type { ConnectorContext } from '../../kit/index.ts'
import { openTransport, publish, temporaryPath } from '../../transports/index.ts'
import type { Target } from './ports.ts'

/** Fails if the directory cannot be listed. */
export async function openDirectoryTarget(context: ConnectorContext): Promise<Target> {
  const transport = await openTransport(context)
  await transport
    .list(() => false)
    .catch((error: unknown) => {
      transport.close()
      throw error
    })
  return {
    // An FTP connection runs one command at a time.
    concurrency: 1,
    sizeOf: async (path) => (await transport.stat(path))?.size,
    read: (path, sizeBytes) => transport.read(path, 0, sizeBytes),
    create: (path, file, tag) => publish(transport, path, file.chunks(), tag),
    discard: (path, tag) => transport.remove(temporaryPath(path, tag)),
    close: () => Promise.resolve(transport.close())
  }
}
