import type { Http2Server } from 'node:http2'
import type { Server } from '@grpc/grpc-js'

/**
 * Sets how many bytes each peer may have in flight to this server. Servers of grpc-js ignore `grpc-node.flow_control_window`
 * and keep the 64 KiB of HTTP/2, so that a large request would take a round trip for each 64 KiB.
 *
 * The option works for clients only, and the HTTP/2 servers are private. If grpc-js renames them, large requests become slow, not
 * wrong, and the test of the windows fails.
 */
export function openReceiveWindow(server: Server, windowBytes: number): void {
  const servers = server['http2Servers'] as ReadonlyMap<Http2Server, unknown> | undefined
  for (const http2Server of servers?.keys() ?? []) {
    http2Server.on('session', (session) => {
      session.settings({ initialWindowSize: windowBytes })
      session.setLocalWindowSize(windowBytes)
    })
  }
}
