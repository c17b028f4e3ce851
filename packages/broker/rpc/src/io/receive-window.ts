import type { Http2Server } from 'node:http2'
import type { Server } from '@grpc/grpc-js'

/**
 * Sets how many bytes each peer may have in flight to this server. grpc-js servers ignore
 * `grpc-node.flow_control_window` and keep the HTTP/2 default of 64 KiB, so a large request would take one round trip
 * per 64 KiB.
 *
 * That option works only for clients, so this function accesses the HTTP/2 servers through private fields. If grpc-js
 * renames those fields, large requests become slow and the window test fails.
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
